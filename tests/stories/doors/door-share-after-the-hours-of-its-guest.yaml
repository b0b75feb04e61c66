# The `run` hours of the guest end while a share is mounted. The share does not start it again, but a new client does.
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
  guests: [{ match: { vmid: [200] }, prefer: [host3], otherwise: shutdown, run: [{ from: "20:00", to: "20:30" }] }]
  policies: [{ name: evening, hosts: [host3], run: [{ from: "20:00", to: "20:30" }] }]
begins: Mon 19:40
events:
  - { at: "Mon 20:10", door: { name: films, from: 192.168.1.7, port: 445, mounted: true } }
  - { at: "Mon 21:10", door: films }
ends: Mon 21:16
expect:
  - { at: "Mon 20:20", running: [200] }
  - { from: "Mon 20:33", until: "Mon 21:09", stopped: [200] }
  - { at: "Mon 21:15", running: [200] }
