# host2 has crashed, and the owner is told of that. A policy would not bring it back for its backup.
home: stock
backups:
  - { id: weekly, schedule: "thu 01:00", storage: local, vmid: "103", lasts: 20m }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [103] }, otherwise: keep-awake }
begins: Tue 07:30
events:
  - { at: "Tue 12:00", crash: host2 }
ends: Tue 16:00
expect:
  - { from: "Tue 12:00", warned: [host_lost], of: [host2] }
