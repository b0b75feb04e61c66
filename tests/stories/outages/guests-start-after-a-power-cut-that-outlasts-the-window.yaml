# host2 starts with its power when its window has long closed. Both guests that ran are started again.
# When host2 sleeps, one stops with it, and the office VM moves to host1.
home: reference
hosts:
  - { name: host1, starts_with_power: true }
  - { name: host2, state: off, starts_with_power: true }
guests:
  - { vmid: 120, kind: vm, name: films, host: host2, state: stopped }
  - { vmid: 130, kind: vm, name: office, host: host1, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [120] }, otherwise: shutdown }
    - { match: { vmid: [130] }, prefer: [host2, host1], otherwise: shutdown }
  policies: [{ name: evening, hosts: [host2], run: [{ from: "15:00", to: "20:00" }] }]
begins: Mon 14:30
events:
  - { at: "Mon 15:10", start_guest: 120 }
  - { at: "Mon 19:50", cut: host1 }
  - { at: "Mon 19:50", cut: host2 }
  - { at: "Mon 19:50", spot_loses_power: 72m }
  - { at: "Mon 21:00", mains_back: host1 }
  - { at: "Mon 21:00", mains_back: host2 }
ends: Tue 15:15
expect:
  - { at: "Mon 21:15", running: [120, 130] }
  - { from: "Mon 22:00", until: "Tue 14:45", stopped: [120] }
  - { at: "Mon 22:00", off: [host2], running: { 130: host1 } }
  - { at: "Tue 15:10", running: { 120: host2 } }
