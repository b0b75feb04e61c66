# After a short power cut host2 starts by itself, 15 seconds before host1. Nobody needs it, so its VM stays off.
home: reference
hosts:
  - { name: host2, starts_with_power: true }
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
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events:
  - { at: "Mon 22:00", cut: host1 }
  - { at: "Mon 22:00", cut: host2 }
  - { at: "Mon 22:00", service_down: 4m }
  - { at: "Mon 22:03", mains_back: host1 }
  - { at: "Mon 22:03", mains_back: host2 }
ends: Tue 09:30
expect:
  - { from: "Mon 22:00", until: "Tue 07:45", stopped: [130] }
  - { from: "Mon 23:15", until: "Tue 07:45", off: [host2] }
  - { at: "Tue 08:15", running: [130] }
  - { from: "Mon 22:00", at_most: { notices: 0 } }
