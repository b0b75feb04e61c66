# A guest sends 100 kB/s without end. That keeps its host on for six hours after the door, and the owner is warned. The next
# wake is short. Once the guest has been seen quiet, the same rate counts as use again.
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
  - { at: "Mon 19:49", load: { guest: 200, network: 100 kB/s } }
  - { at: "Mon 23:00", service_down: 2m }
  - { at: "Tue 03:00", door: films }
  - { at: "Tue 04:00", up: 200, for: 40m }
  - { at: "Tue 04:01", load: { guest: 200, network: 0 kB/s } }
  - { at: "Tue 05:00", door: films }
  - { at: "Tue 05:04", load: { guest: 200, network: 100 kB/s } }
ends: Tue 06:00
expect:
  - { from: "Mon 19:50", until: "Tue 01:50", running: [200] }
  - { from: "Tue 02:10", until: "Tue 02:59", off: [host3] }
  - { at: "Tue 03:06", running: [200] }
  - { from: "Tue 03:25", until: "Tue 03:59", off: [host3] }
  - { from: "Tue 05:05", running: [200] }
  - { warned: [always_sends, goes_off] }
