# A laptop has mounted a share, and reconnects for as long as the guest is off. That wakes nothing, also after a restart
# of spot, while another client still does. Once the laptop has been away, it counts again.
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
  - { at: "Mon 20:30", service_down: 2m }
  - { at: "Mon 20:40", door: films }
  - { at: "Mon 21:15", door: { name: films, from: 192.168.1.7, mounted: false } }
  - { at: "Mon 21:30", door: { name: films, from: 192.168.1.7, port: 445 } }
ends: Mon 21:36
expect:
  - { at: "Mon 19:50", running: [200] }
  - { from: "Mon 20:15", until: "Mon 20:39", off: [host3] }
  - { at: "Mon 20:45", running: [200] }
  - { from: "Mon 21:10", until: "Mon 21:29", off: [host3] }
  - { at: "Mon 21:35", running: [200] }
