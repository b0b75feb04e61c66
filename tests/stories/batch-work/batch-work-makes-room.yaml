# A model trains on host3 with most of its memory, because host3 is on for anna anyway. At ten she starts a large VM
# there by number. The model is asked to finish, and her VM starts. When she has shut it down the model continues.
home: reference
hosts: [{ name: host3, memory_gib: 32 }]
guests:
  - { vmid: 150, kind: vm, name: model, host: host3, state: stopped, memory_mib: 20480, tags: [batch], disks: [{ storage: nas }] }
  - { vmid: 160, kind: vm, name: render, host: host3, state: stopped, memory_mib: 16384, tags: [render], disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests:
    - { match: { tag: batch }, prefer: [host3], preemptible: true }
    - { match: { tag: render }, prefer: [host3], otherwise: shutdown }
    - { match: { any: true }, pinned: true, otherwise: shutdown }
  policies: []
begins: Mon 08:00
events:
  - { at: "Mon 08:30", up: host3, for: 8h, by: anna }
  - { at: "Mon 10:00", up: 160, for: 5h, by: anna }
  - { at: "Mon 13:00", stop_guest: 160 }
ends: Mon 18:00
expect:
  - { from: "Mon 08:45", until: "Mon 10:00", running: { 150: host3 } }
  - { from: "Mon 10:10", until: "Mon 12:59", running: { 160: host3 }, stopped: [150] }
  - { from: "Mon 13:30", until: "Mon 15:50", running: { 150: host3 }, stopped: [160] }
  - { from: "Mon 17:15", off: [host3], stopped: [150, 160] }
