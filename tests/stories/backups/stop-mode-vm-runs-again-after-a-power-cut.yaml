# A backup in mode `stop` shuts a VM down with a task of root, and starts it again without one.
# Nobody has stopped that VM, so it is started again after a later power cut.
home: reference
guests:
  - { vmid: 130, kind: vm, name: office, host: host2, disks: [{ storage: nas }], shutdown_seconds: 33 }
backups:
  - { id: noon, schedule: "12:00", storage: nas, vmid: "130", mode: stop }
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
begins: Mon 11:00
events:
  - { at: "Mon 14:00", cut: host2 }
  - { at: "Mon 14:10", mains_back: host2 }
  - { at: "Mon 14:11", switch_on: host2 }
ends: Mon 15:00
expect:
  - { from: "Mon 12:00", until: "Mon 13:00", backed_up: [130] }
  - { from: "Mon 14:30", running: { 130: host2 } }
