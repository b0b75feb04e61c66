# Each of host2 and host3 has a guest that a guest on the other one needs. Both go to sleep when their window closes,
# and all four guests run again in the next window.
home: reference
hosts: [{ name: host2, state: on }, { name: host3, state: on }]
guests:
  - { vmid: 140, kind: ct, name: database, host: host2, startup: { order: 9 } }
  - { vmid: 141, kind: ct, name: gallery, host: host2, needs: [150], startup: { order: 1 } }
  - { vmid: 150, kind: ct, name: files, host: host3, startup: { order: 9 } }
  - { vmid: 151, kind: ct, name: wiki, host: host3, needs: [140], shutdown_seconds: 60, startup: { order: 1 } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, lease: 20m }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, lease: 20m }
  guests:
    - { match: { name: gallery }, otherwise: shutdown, needs: files }
    - { match: { name: wiki }, otherwise: shutdown, needs: 140 }
    - { match: { vmid: [140, 150] }, otherwise: shutdown }
  policies:
    - { name: day, hosts: [host2, host3], run: [{ from: "07:00", to: "09:00" }, { from: "10:00", to: "12:00" }] }
begins: Mon 08:30
ends: Mon 10:15
expect:
  - { at: "Mon 09:15", off: [host2, host3] }
  - { from: "Mon 10:05", running: [140, 141, 150, 151] }
