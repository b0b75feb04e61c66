# The host loses its power during a film, and may be open for repair. The television keeps calling, which wakes nothing.
# A new client wakes it.
# Only for this kind of door: a door of spot does not tell its clients apart.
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
  - { at: "Mon 19:49", load: { guest: 200, network: 600 kB/s } }
  - { at: "Mon 20:10", cut: host3 }
  - { at: "Mon 20:12", mains_back: host3 }
  - { at: "Mon 20:14", door: { name: films, from: 192.168.1.7, port: 445, mounted: true } }
  - { at: "Mon 21:00", door: films }
ends: Mon 21:08
expect:
  - { from: "Mon 20:11", until: "Mon 20:59", off: [host3] }
  - { at: "Mon 21:07", running: [200] }
