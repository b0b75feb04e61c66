# A backup in mode `suspend` and a snapshot with memory pause a VM. Its host stays on for the door,
# and goes off at the usual time: the `qmresume` of the backup is no start by a person.
home: reference
hosts: [{ name: host2, state: off }]
guests:
  - { vmid: 130, kind: vm, name: office, host: host2, disks: [{ storage: nas }], state: stopped }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [130] }, prefer: [host2], otherwise: shutdown }
    - { match: { any: true }, pinned: true }
settings: { doors: { office: { guest: 130, idle: 2h } } }
begins: Mon 09:45
events:
  - { at: "Mon 10:00", door: office }
  - { at: "Mon 10:30", backup: { host: host2, guests: [130], for: 10m, mode: suspend } }
  - { at: "Mon 11:00", snapshot: { guest: 130, for: 5m } }
ends: Mon 13:00
expect:
  - { from: "Mon 11:06", until: "Mon 11:59", running: { 130: host2 } }
  - { from: "Mon 10:15", at_most: { notices: 0, starts: 0 } }
  - { from: "Mon 12:15", off: [host2] }
