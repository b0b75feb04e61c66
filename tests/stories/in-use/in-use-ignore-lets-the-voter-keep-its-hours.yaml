# host3 has the vote for its window. It hands it over on time, because the rule of its busy guest has `in_use: ignore`.
home: stock
hosts: [{ name: host3, state: on }]
guests:
  - { vmid: 103, host: host1 }
  - { vmid: 130, kind: ct, name: jellyfin, host: host3, disks: [{ storage: local-lvm }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low, watts: 12 }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true, watts: 35 }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, enforce: true, watts: 90 }
  guests:
    - { match: { name: jellyfin }, prefer: [host3], otherwise: shutdown, in_use: ignore }
  policies:
    - { name: evening, hosts: [host3], run: [{ from: "17:00", to: "23:00" }] }
begins: Fri 20:00
events:
  - { at: "Fri 22:00", load: { guest: 130, cpu: 45% } }
ends: Fri 23:15
expect:
  - { from: "Fri 23:05", on: [host2], off: [host3] }
