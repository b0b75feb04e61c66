# Anna asks for VM 160 for six hours. At nine she stops it, and deletes it. Somebody makes another VM with that number.
# Her lease was not for this one: it is neither moved nor started, and host3 sleeps.
home: reference
hosts: [{ name: host2, state: off }]
guests:
  - { vmid: 160, kind: vm, name: games, host: host3, tags: [gpu], disks: [{ storage: nas }], state: stopped }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests:
    - { match: { tag: gpu }, prefer: [host3], otherwise: shutdown }
    - { match: { any: true }, pinned: true }
begins: Mon 19:00
events:
  - { at: "Mon 20:00", up: 160, for: 6h, by: anna }
  - { at: "Mon 21:00", stop_guest: 160 }
  - { at: "Mon 21:05", delete_guest: 160 }
  - { at: "Mon 21:10", create_guest: { vmid: 160, kind: vm, name: test, host: host1, state: stopped, tags: [gpu], disks: [{ storage: nas }] } }
ends: Tue 04:00
expect:
  - { from: "Mon 20:10", until: "Mon 20:59", running: { 160: host3 } }
  - { from: "Mon 21:11", stopped: [160] }
  - { from: "Mon 22:15", off: [host3] }
