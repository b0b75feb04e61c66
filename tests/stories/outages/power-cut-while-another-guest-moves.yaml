# The house loses power for ten minutes; both hosts start by themselves. 130 ran, nobody stopped it: it must run on Tuesday.
home: reference
hosts:
  - { name: host1, starts_with_power: true }
  - { name: host2, state: off, starts_with_power: true }
  - { name: host3, state: off }
guests:
  - { vmid: 130, kind: vm, name: work, host: host2, memory_mib: 2048, disks: [{ storage: nas, gib: 8 }], state: stopped }
  - { vmid: 133, kind: vm, name: app, host: host1, memory_mib: 2048, disks: [{ storage: nas, gib: 8 }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [130] }, prefer: [host2], otherwise: shutdown }
    - { match: { vmid: [133] }, prefer: [host2, host1] }
    - { match: { vmid: [100, 101, 102] }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:00
events:
  - { at: "Mon 08:10", start_guest: 130 }
  - { at: "Mon 18:00:20", cut: host1 }
  - { at: "Mon 18:00:20", cut: host2 }
  - { at: "Mon 18:10:00", mains_back: host1 }
  - { at: "Mon 18:10:00", mains_back: host2 }
ends: Tue 10:00
expect:
  - { at: "Tue 09:00", running: [130] }
