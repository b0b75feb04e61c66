# spot is not running during a backup in mode `stop`, nor at the power cut that follows.
# The task of the backup shows that no person has shut the VM down.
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
begins: Mon 09:00
events:
  - { at: "Mon 11:50", service_down: 135m }
  - { at: "Mon 12:00", backup: { host: host2, guests: [130], for: 20m, mode: stop } }
  - { at: "Mon 14:00", cut: host2 }
  - { at: "Mon 14:10", mains_back: host2 }
  - { at: "Mon 14:11", switch_on: host2 }
ends: Mon 15:00
expect:
  - { from: "Mon 14:30", running: { 130: host2 } }
