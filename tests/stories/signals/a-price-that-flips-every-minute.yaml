# The price of power goes up and down every minute for a whole day, across the limit for host3.
# host3 is started once, and its guest is not interrupted. When power stays expensive host3 sleeps.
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
    - { name: cheap, hosts: [host3], when: "price < 0.18" }
settings: { signals: { price: 0.31 } }
begins: Mon 08:00
events:
  - { at: "Mon 09:00", signal: { price: [0.17, 0.19] } }
  - { at: "Tue 09:00", signal: { price: 0.31 } }
ends: Tue 12:00
expect:
  - { from: "Mon 09:10", until: "Tue 09:10", running: { 180: host3 } }
  - { from: "Tue 09:45", off: [host3] }
  - { at_most: { shutdowns: 1, moves: 0 }, of: [180] }
