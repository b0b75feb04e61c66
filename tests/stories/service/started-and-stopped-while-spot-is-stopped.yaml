# anna drains host2 to work on it, and the models VM is shut down there.
# spot is stopped for half an hour. Meanwhile she starts the VM, works in it, and shuts it down from inside.
# The last thing that happened to the VM was her shutdown. It stays off when she undrains host2, and on Tuesday.
home: reference
guests:
  - { vmid: 104, kind: vm, name: models, host: host2, tags: [gpu], disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { tag: gpu }, prefer: [host2], otherwise: shutdown }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events:
  - { at: "Mon 10:00", drain: host2, by: anna }
  - { at: "Mon 10:20", service_down: 30m }
  - { at: "Mon 10:25", start_guest: 104 }
  - { at: "Mon 10:40", stop_guest: 104 }
  - { at: "Mon 11:30", release: host2, by: anna }
ends: Tue 09:30
expect:
  - { from: "Mon 08:15", until: "Mon 09:59", running: [104] }
  - { from: "Mon 10:41", stopped: [104] }
  - { at: "Mon 19:15", off: [host2] }
