# The host is switched off until 20:30, and the status says why its door is closed. A call in the minute after that wakes it.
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
  - { at: "Mon 19:52", down: host3, for: 38m, yes: true }
  - { at: "Mon 20:15", door: films }
  - { at: "Mon 20:31", door: films }
ends: Mon 20:38
expect:
  - { at: "Mon 20:16", told: [200] }
  - { from: "Mon 20:02", until: "Mon 20:29", off: [host3] }
  - { at: "Mon 20:36", running: [200] }
