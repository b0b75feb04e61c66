# The camera VM is pinned to host2. It never moves, and host2 stays on while it runs.
# So the desktop is not moved for a power-off that cannot happen, and the owner is notified.
# At eight he shuts the camera VM down, and host2 sleeps.
home: reference
guests:
  - { vmid: 130, kind: vm, name: camera, host: host2, tags: [camera], disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { tag: camera }, pinned: true }
    - { match: { vmid: [100] }, pinned: true }
    - { match: { any: true }, prefer: [host2, host1], restart: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events:
  - { at: "Mon 20:00", stop_guest: 130 }
ends: Mon 22:00
expect:
  - { from: "Mon 08:15", until: "Mon 19:59", running: { 101: host2, 130: host2 } }
  - { from: "Mon 17:55", until: "Mon 19:59", at_most: { moves: 0 } }
  - { at: "Mon 19:00", shown: [guest_stays], of: [host2] }
  - { at: "Mon 21:15", off: [host2], running: { 101: host1 } }
