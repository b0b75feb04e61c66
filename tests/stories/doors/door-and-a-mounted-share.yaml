# A laptop has mounted a share, and reconnects for as long as the guest is off. That costs one wake. Afterwards it wakes nothing,
# also after a restart of spot and after later sleeps, while another client still does. Once it has been away, it counts again.
# Only for this kind of door: a share that is mounted through a door of spot keeps its guest on.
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
  - { at: "Mon 19:45", door: { name: films, from: 192.168.1.7, port: 445, mounted: true } }
  - { at: "Mon 20:50", service_down: 2m }
  - { at: "Mon 21:00", door: films }
  - { at: "Mon 21:45", door: { name: films, from: 192.168.1.7, mounted: false } }
  - { at: "Mon 22:00", door: { name: films, from: 192.168.1.7, port: 445 } }
ends: Mon 22:06
expect:
  - { at: "Mon 19:50", running: [200] }
  - { at: "Mon 20:13", running: [200] }
  - { from: "Mon 20:40", until: "Mon 20:59", off: [host3] }
  - { at: "Mon 21:05", running: [200] }
  - { from: "Mon 21:22", until: "Mon 21:59", off: [host3] }
  - { at: "Mon 22:05", running: [200] }
