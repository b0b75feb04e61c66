# anna requests three guests by number for two hours. All three belong on host3, which is off.
# The render VM and the model container are stopped on host1, and the bench VM is on host3.
# host3 is woken, the two are migrated there, and all three are started.
# At ten anna shuts the bench VM down, and it stays off. The old VM beside it stays off.
home: reference
hosts:
  - { name: host2, state: off }
guests:
  - { vmid: 201, kind: vm, name: bench, host: host3, state: stopped, tags: [gpu], disks: [{ storage: nas }] }
  - { vmid: 202, kind: vm, name: render, host: host1, state: stopped, tags: [gpu], disks: [{ storage: nas }] }
  - { vmid: 203, kind: vm, name: old, host: host3, state: stopped, tags: [gpu], disks: [{ storage: nas }] }
  - { vmid: 204, kind: ct, name: model, host: host1, state: stopped, tags: [gpu], disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { tag: gpu }, prefer: [host3], otherwise: shutdown }
    - { match: { any: true }, pinned: true }
  policies: []
begins: Mon 07:30
events:
  - { at: "Mon 09:00", up: 201, for: 2h, by: anna }
  - { at: "Mon 09:00", up: 202, for: 2h, by: anna }
  - { at: "Mon 09:00", up: 204, for: 2h, by: anna }
  - { at: "Mon 10:00", stop_guest: 201 }
ends: Mon 13:00
expect:
  - { from: "Mon 09:20", until: "Mon 09:59", running: { 201: host3, 202: host3, 204: host3 } }
  - { from: "Mon 10:01", stopped: [201] }
  - { from: "Mon 09:20", until: "Mon 10:55", running: [202, 204] }
  - { stopped: [203], at_most: { moves: 2 } }
  - { from: "Mon 12:00", off: [host2, host3] }
