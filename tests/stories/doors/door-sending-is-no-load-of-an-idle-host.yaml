# A guest sends 100 kB/s on a host with `idle:`. The sleep waits for the guest until `at_most`, and the host itself counts as idle.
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
  guests: [{ match: { vmid: [200] }, prefer: [host3], otherwise: shutdown, in_use: { at_most: 1h } }]
begins: Mon 19:40
events:
  - { at: "Mon 19:45", door: films }
  - { at: "Mon 19:49", load: { guest: 200, network: 100 kB/s } }
ends: Mon 21:30
expect:
  - { from: "Mon 19:50", until: "Mon 20:50", running: [200] }
  - { from: "Mon 21:10", off: [host3] }
  - { warned: [always_sends, goes_off] }
