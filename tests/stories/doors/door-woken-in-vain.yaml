# A dashboard asks the media server every 40 minutes, and nobody uses it then. After the third time the owner is told.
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
  - { at: "Mon 19:45", door: { name: films, from: 192.168.1.5 } }
  - { at: "Mon 20:25", door: { name: films, from: 192.168.1.5 } }
  - { at: "Mon 21:05", door: { name: films, from: 192.168.1.5 } }
ends: Mon 21:40
expect:
  - { at: "Mon 21:10", running: [200] }
  - { from: "Mon 21:30", off: [host3] }
