# `spot down` cuts a film off. The television keeps reconnecting and wakes nothing, but a tablet
# that connects a quarter of an hour later is new demand.
# Only for this kind of door: an HTTP door does not tell its clients apart.
home: stock
hosts: [{ name: host2, state: on }, { name: host3, state: off }]
settings: { doors: { films: { guest: 130, address: 192.168.1.60, ports: [8096], idle: 20m } } }
guests:
  - { vmid: 103, host: host1 }
  - { vmid: 130, kind: vm, name: lab, host: host3, memory_mib: 2048, disks: [{ storage: local-lvm, gib: 16 }], state: stopped }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: low }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [130] }, otherwise: shutdown }
begins: Mon 19:30
events:
  - { at: "Mon 19:40", door: { name: films, from: 192.168.1.40 } }
  - { at: "Mon 19:44", load: { guest: 130, cpu: 60% } }
  - { at: "Mon 20:30", down: host3, yes: true }
  - { at: "Mon 20:33", door: { name: films, from: 192.168.1.40, mounted: true } }
  - { at: "Mon 20:46", door: { name: films, from: 192.168.1.41 } }
ends: Mon 21:00
expect:
  - { from: "Mon 20:43", until: "Mon 20:45", off: [host3] }
  - { at: "Mon 20:58", running: [130] }
