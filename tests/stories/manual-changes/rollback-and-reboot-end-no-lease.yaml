# The owner rolls a VM back to a snapshot with memory, and later reboots it through PVE. It is stopped
# for a while each time, but he has not switched it off: its door keeps it on as before, and no longer.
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
  - { at: "Mon 10:30", rollback: { guest: 130, for: 3m, starts: true } }
  - { at: "Mon 11:45", reboot_guest: { guest: 130, for: 45s } }
ends: Mon 13:00
expect:
  - { from: "Mon 10:35", until: "Mon 11:44", running: { 130: host2 } }
  - { from: "Mon 11:48", until: "Mon 11:59", running: { 130: host2 } }
  - { from: "Mon 10:15", at_most: { notices: 0, starts: 0 } }
  - { from: "Mon 12:10", off: [host2] }
