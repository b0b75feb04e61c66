# A guest sends 100 kB/s on a host with `idle:`. With `sent: ignore` that is no use of the guest, and no load of the
# host.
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
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, idle: { below: 10%, for: 30m } }
  guests: [{ match: { vmid: [200] }, prefer: [host3], otherwise: shutdown, in_use: { sent: ignore } }]
begins: Mon 19:40
events:
  - { at: "Mon 19:45", door: films }
  - { at: "Mon 19:49", load: { guest: 200, network: 100 kB/s } }
ends: Mon 21:30
expect:
  - { from: "Mon 19:50", until: "Mon 19:55", running: [200] }
  - { from: "Mon 20:10", off: [host3] }
