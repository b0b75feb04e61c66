# A scanner calls every hour, each time from another address. The owner is warned after the sixth wake that nobody has
# used, and the door stays open.
home: reference
hosts: [{ name: host2, state: off }]
guests: [{ vmid: 200, kind: vm, name: jellyfin, host: host3, state: stopped, disks: [{ storage: nas }] }]
settings: { doors: { films: { guest: 200, idle: 10m, address: 192.168.1.60, ports: [8096] } } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [200] }, prefer: [host3], otherwise: shutdown }]
begins: Mon 09:30
events:
  - { at: "Mon 10:00", door: { name: films, from: 192.0.2.10 } }
  - { at: "Mon 11:00", door: { name: films, from: 192.0.2.11 } }
  - { at: "Mon 12:00", door: { name: films, from: 192.0.2.12 } }
  - { at: "Mon 13:00", door: { name: films, from: 192.0.2.13 } }
  - { at: "Mon 14:00", door: { name: films, from: 192.0.2.14 } }
  - { at: "Mon 15:00", door: { name: films, from: 192.0.2.15 } }
  - { at: "Mon 16:00", door: { name: films, from: 192.0.2.16 } }
ends: Mon 16:10
expect:
  - { from: "Mon 15:00", until: "Mon 16:00", warned: [door_unused], of: [200] }
  - { at: "Mon 16:08", running: [200] }
