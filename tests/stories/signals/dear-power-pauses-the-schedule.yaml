# Power is dear from two o'clock. host3 hands its VM over and is off within ten minutes, though its window is open
# until eight in the evening. At four power is cheap again, and a quarter of an hour later host3 returns.
home: reference
guests:
  - { vmid: 180, kind: vm, name: runner, host: host3, onboot: true, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests:
    - { match: { name: runner }, prefer: [host3], otherwise: shutdown }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host3], run: [{ from: "0 8 * * Mon-Fri", for: 12h }] }
    - { name: dear, hosts: [host3], rest_when: "price > 0.40" }
settings: { signals: { price: 0.25 } }
begins: Mon 07:30
events:
  - { at: "Mon 14:00", signal: { price: 0.45 } }
  - { at: "Mon 16:00", signal: { price: 0.25 } }
ends: Mon 17:00
expect:
  - { from: "Mon 08:15", until: "Mon 13:59", running: { 180: host3 } }
  - { from: "Mon 14:02", stopped: [180], until: "Mon 16:00" }
  - { from: "Mon 14:05", until: "Mon 16:00", off: [host3] }
  - { from: "Mon 16:30", running: { 180: host3 } }
