# A rollback to a snapshot without memory leaves a VM stopped. That is the owner's doing, so it stays
# off, also after a power cut.
home: reference
guests:
  - { vmid: 130, kind: vm, name: office, host: host2, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [130] }, prefer: [host2], otherwise: shutdown }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "Mon-Fri 08:00", for: 10h }] }
begins: Mon 10:50
events:
  - { at: "Mon 11:00", up: 130, for: 5h }
  - { at: "Mon 12:00", rollback: { guest: 130, for: 3m } }
  - { at: "Mon 12:10", cut: host2 }
  - { at: "Mon 12:20", mains_back: host2 }
  - { at: "Mon 12:21", switch_on: host2 }
ends: Mon 13:00
expect:
  - { from: "Mon 12:01", stopped: [130] }
