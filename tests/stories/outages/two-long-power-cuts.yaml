# Roadworks: no power on Tuesday from noon to three, and on Thursday night for twenty minutes. host1 and host3 start
# when it returns, host2 does not. carl has host2 until eight on Tuesday.
home: reference
hosts:
  - { name: host3, starts_with_power: true }
guests:
  - { vmid: 130, kind: vm, name: office, host: host2, tags: [office], disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { tag: office }, prefer: [host2], otherwise: shutdown }
    - { match: { tag: gpu }, prefer: [host3], otherwise: shutdown }
    - { match: { vmid: [100] }, pinned: true }
    - { match: { any: true }, prefer: [host2, host1], restart: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Tue 07:30
events:
  - { at: "Tue 10:00", up: host2, for: 10h, by: carl }
  - { at: "Tue 12:00", cut: host1 }
  - { at: "Tue 12:00", cut: host2 }
  - { at: "Tue 12:00", cut: host3 }
  - { at: "Tue 12:00", service_down: 182m }
  - { at: "Tue 15:00", mains_back: host1 }
  - { at: "Tue 15:00", mains_back: host2 }
  - { at: "Tue 15:00", mains_back: host3 }
  - { at: "Thu 02:00", cut: host1 }
  - { at: "Thu 02:00", cut: host2 }
  - { at: "Thu 02:00", cut: host3 }
  - { at: "Thu 02:00", service_down: 22m }
  - { at: "Thu 02:20", mains_back: host1 }
  - { at: "Thu 02:20", mains_back: host2 }
  - { at: "Thu 02:20", mains_back: host3 }
ends: Thu 10:00
expect:
  - { from: "Tue 15:50", until: "Tue 19:55", on: [host2], running: [130, 101, 102, 100] }
  - { from: "Tue 16:15", until: "Thu 01:59", off: [host3] }
  - { from: "Tue 20:45", until: "Wed 07:45", off: [host2] }
  - { from: "Thu 03:30", until: "Thu 07:45", off: [host2, host3], running: { 101: host1, 102: host1 } }
  - { at: "Thu 08:20", running: { 130: host2 } }
