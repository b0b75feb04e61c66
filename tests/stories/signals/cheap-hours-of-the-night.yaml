# host3 checks old files at night, and only while power is cheap. A cheap noon does not wake it, nor does an expensive
# evening.
# At 01:00 power is cheap: it runs until its window closes at six, though power stays cheap.
home: reference
guests:
  - { vmid: 180, kind: vm, name: runner, host: host3, onboot: true, tags: [runner], disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests:
    - { match: { tag: runner }, prefer: [host3], otherwise: shutdown }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: cheap-nights, hosts: [host3], run: [{ from: "0 22 * * *", to: "0 6 * * *" }], when: "price < 0.18" }
settings: { signals: { price: 0.31 } }
begins: Mon 08:00
events:
  - { at: "Mon 12:00", signal: { price: 0.05 } }
  - { at: "Mon 16:00", signal: { price: 0.31 } }
  - { at: "Tue 01:00", signal: { price: 0.12 } }
ends: Tue 12:00
expect:
  - { from: "Mon 08:00", until: "Tue 00:59", off: [host3] }
  - { from: "Tue 01:10", until: "Tue 05:59", running: { 180: host3 } }
  - { from: "Tue 06:45", off: [host3] }
