# Both windows close, but a guest with `keep-awake` keeps host3 on, and with it the wiki. So the database stays on
# host2, and the other guest of host2 is not stopped in vain.
home: reference
hosts: [{ name: host2, state: on }, { name: host3, state: on }]
guests:
  - { vmid: 140, kind: ct, name: database, host: host2 }
  - { vmid: 141, kind: ct, name: gallery, host: host2 }
  - { vmid: 150, kind: ct, name: render, host: host3 }
  - { vmid: 151, kind: ct, name: wiki, host: host3, needs: [140] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, lease: 20m }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, lease: 20m }
  guests:
    - { match: { name: render }, otherwise: keep-awake }
    - { match: { name: wiki }, otherwise: shutdown, needs: database }
    - { match: { vmid: [140, 141] }, otherwise: shutdown }
  policies:
    - { name: day, hosts: [host2, host3], run: [{ from: "07:00", to: "09:00" }] }
begins: Mon 08:30
events:
  - { at: "Mon 09:30", stop_guest: 150 }
ends: Mon 10:20
expect:
  - { until: "Mon 09:29", running: [140, 141, 151] }
  - { at: "Mon 09:10", told: [140] }
  - { at: "Mon 10:15", off: [host2, host3] }
