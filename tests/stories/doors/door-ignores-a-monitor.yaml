# A monitor asks a door all the time. It neither wakes the guest nor keeps it on after a visitor has left.
home: reference
hosts: [{ name: host2, state: off }]
guests: [{ vmid: 200, kind: vm, name: jellyfin, host: host3, state: stopped, disks: [{ storage: nas }] }]
settings:
  doors:
    films: { guest: 200, idle: 10m, ignore: 192.168.1.5 }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [200] }, prefer: [host3], otherwise: shutdown }]
begins: Mon 19:40
events:
  - { at: "Mon 19:45", door: { name: films, from: 192.168.1.5, mounted: true } }
  - { at: "Mon 20:00", door: { name: films, from: 192.168.1.40 } }
ends: Mon 20:40
expect:
  - { from: "Mon 19:41", until: "Mon 19:59", off: [host3] }
  - { at: "Mon 20:05", running: [200] }
  - { from: "Mon 20:25", off: [host3] }
