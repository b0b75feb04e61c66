# The children's server is started by hand on host2. That keeps host2 on, and the server is shut down at eight all the
# same, once.
home: reference
guests:
  - { vmid: 170, kind: vm, name: blocks, host: host2, memory_mib: 2048, state: stopped, tags: [kids], disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests:
    - { match: { tag: kids }, prefer: [host2], otherwise: shutdown, run: [{ from: "0 14 * * *", to: "0 20 * * *" }] }
begins: Mon 10:00
events:
  - { at: "Mon 11:00", start_guest: 170 }
  - { at: "Mon 12:00", up: 170, from: "Mon 22:00", for: 1h, by: anna }
ends: Tue 01:00
expect:
  - { from: "Mon 11:02", until: "Mon 19:59", running: { 170: host2 } }
  - { from: "Mon 20:05", until: "Mon 21:59", stopped: [170] }
  - { at: "Mon 21:15", off: [host2] }
  - { from: "Mon 22:05", until: "Mon 22:59", running: [170] }
  - { from: "Mon 23:15", stopped: [170], off: [host2] }
