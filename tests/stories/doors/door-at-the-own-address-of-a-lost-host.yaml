# The host of the guest loses its power. For spot the guest may still run, so it does not answer at its address.
home: reference
hosts: [{ name: host2, state: off }, { name: host3, state: on }]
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
  - { at: "Mon 19:45", cut: host3 }
  - { at: "Mon 20:30", door: films }
ends: Mon 20:40
expect:
  - { from: "Mon 19:50", stopped: [200] }
