# VM 201 stays off while host2 is on for its certificate, so the host of its disk sleeps on.
home: reference
hosts: [{ name: host2, certificate: { ends_in_days: 25, acme: true } }, { name: host3, state: on }]
storages: [{ name: san, kind: iscsi, shared: true, served_by: host3 }]
guests: [{ vmid: 201, kind: vm, host: host2, disks: [{ storage: san }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true, upkeep: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, enforce: true, serves: [{ storage: san, busy_when: guests }] }
  guests: [{ match: { vmid: [201] }, prefer: [host2], otherwise: shutdown }]
  policies: [{ name: day, hosts: [host2], run: [{ from: "20:00", for: 2h }] }]
begins: Mon 21:00
ends: Tue 20:20
expect:
  - { at: "Tue 01:00", on: [host2] }
  - { from: "Mon 23:00", until: "Tue 19:00", off: [host3], stopped: [201] }
  - { at: "Tue 20:15", running: [201] }
