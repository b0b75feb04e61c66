# An old VM ignores its shutdown. host2 stays on after the end of its window, and the owner is told which VM keeps it.
# On Tuesday evening the owner shuts the VM down from inside. host2 sleeps at once, and the VM stays off on Wednesday.
home: reference
guests:
  - { vmid: 130, kind: vm, name: windows, host: host2, deaf: true, disks: [{ storage: nas }] }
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
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events:
  - { at: "Tue 21:00", stop_guest: 130 }
ends: Thu 06:00
expect:
  - { from: "Mon 18:00", until: "Tue 20:59", on: [host2], running: { 130: host2 } }
  - { at: "Mon 19:00", told: [130] }
  - { from: "Tue 21:10", until: "Wed 07:45", off: [host2] }
  - { from: "Tue 21:10", stopped: [130] }
  - { warned: [stays_on], of: [host2] }
