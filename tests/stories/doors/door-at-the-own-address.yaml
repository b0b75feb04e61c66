# A monitor, a host of the cluster and a request to another port wake nothing. The television wakes the media server,
# and the film keeps it on, although spot sees no further request.
# Only for this kind of door: no other has `ports`, or ignores the hosts of the cluster.
home: reference
hosts: [{ name: host2, state: off }]
guests: [{ vmid: 200, kind: vm, name: jellyfin, host: host3, state: stopped, disks: [{ storage: nas }] }]
settings:
  doors:
    films: { guest: 200, idle: 10m, address: 192.168.1.60, ports: [8096, 445], ignore: [192.168.1.0/29] }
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
  - { at: "Mon 19:50", door: { name: films, from: 10.0.0.11, port: 445 } }
  - { at: "Mon 19:52", door: { name: films, from: 192.168.1.40, port: 80 } }
  - { at: "Mon 20:00", door: films }
  - { at: "Mon 20:04", load: { guest: 200, network: 3 MB/s } }
  - { at: "Mon 20:40", load: { guest: 200, network: 0 MB/s } }
ends: Mon 21:30
expect:
  - { from: "Mon 19:41", until: "Mon 19:59", off: [host3] }
  - { from: "Mon 20:04", until: "Mon 20:50", running: { 200: host3 } }
  - { from: "Mon 21:10", off: [host3] }
