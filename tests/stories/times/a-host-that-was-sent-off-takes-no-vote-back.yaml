# A guest keeps host2 on after its `down`. host3 still keeps the vote, so no power-off is stated for 11:10.
home: stock
guests:
  - { vmid: 150, kind: vm, name: lab, host: host2, disks: [{ storage: local-lvm }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [150] }, pinned: true }
    - { match: { any: true }, otherwise: shutdown }
begins: Mon 09:45
events:
  - { at: "Mon 10:00", down: host3 }
  - { at: "Mon 10:20", down: host2, for: 3h }
  - { at: "Mon 10:30", up: host3, for: 40m }
ends: Mon 14:30
expect:
  - { from: "Mon 11:00", until: "Mon 13:15", on: [host2, host3] }
  - { at: "Mon 14:25", on: [host2], off: [host3] }
