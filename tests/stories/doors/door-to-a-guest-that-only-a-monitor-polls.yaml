# A guest sends 15 kB/s to its monitors, and writes logs. That is not use, so its host sleeps after the idle time of the door.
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
  - { at: "Mon 19:49", load: { guest: 200, network: 15 kB/s, disk: 300 kB/s } }
ends: Mon 20:20
expect:
  - { at: "Mon 19:50", running: [200] }
  - { from: "Mon 20:10", off: [host3] }
