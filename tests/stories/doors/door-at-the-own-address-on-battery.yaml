# On battery spot does not answer at the address, so it hears nobody, and starts nothing for them when the power is back.
# A request after that wakes the guest.
home: reference
hosts: [{ name: host2, state: off }]
guests: [{ vmid: 200, kind: vm, name: jellyfin, host: host3, state: stopped, disks: [{ storage: nas }] }]
settings:
  signals: { mains: online }
  doors:
    films: { guest: 200, idle: 10m, address: 192.168.1.60, ports: [8096, 445] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [200] }, prefer: [host3], otherwise: shutdown }]
  policies: [{ name: battery, hosts: [host3], rest_when: "mains = battery" }]
begins: Mon 19:40
events:
  - { at: "Mon 19:45", signal: { mains: battery } }
  - { at: "Mon 19:59:30", door: films }
  - { at: "Mon 20:00", signal: { mains: online } }
  - { at: "Mon 20:25", door: films }
ends: Mon 20:32
expect:
  - { from: "Mon 19:41", until: "Mon 20:24", off: [host3] }
  - { at: "Mon 20:30", running: [200] }
