# A guest sends 250 kB/s without end. That keeps its host on after the door, and the owner is warned after a day. With
# `sent: ignore` the host sleeps, and the next wake is short.
home: reference
hosts: [{ name: host2, state: off }]
guests: [{ vmid: 200, kind: vm, name: jellyfin, host: host3, state: stopped, disks: [{ storage: nas }] }]
settings:
  doors:
    films: { guest: 200, idle: 10m, address: 192.168.1.60, ports: [8096, 445] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [200] }, prefer: [host3], otherwise: shutdown }]
begins: Mon 19:40
events:
  - { at: "Mon 19:45", door: films }
  - { at: "Mon 19:49", load: { guest: 200, network: 250 kB/s } }
  - { at: "Mon 23:00", service_down: 2m }
  - { at: "Tue 21:00", policy: { guests: [{ match: { vmid: [200] }, prefer: [host3], otherwise: shutdown, in_use: { sent: ignore } }] } }
  - { at: "Tue 23:00", door: films }
ends: Tue 23:59
expect:
  - { from: "Mon 19:50", until: "Tue 21:00", running: [200] }
  - { from: "Tue 19:45", until: "Tue 21:00", warned: [stays_on_daily], of: [host3] }
  - { from: "Tue 22:00", until: "Tue 22:59", off: [host3] }
  - { at: "Tue 23:06", running: [200] }
  - { from: "Tue 23:25", off: [host3] }
