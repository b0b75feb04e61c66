# After `spot down`, a door ignores new clients until its `idle` has passed since the last
# request. The status says so for just as long, and then the next client wakes the guest.
# Only for this kind of door: an HTTP door does not go by the load of its guest.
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
  - { at: "Mon 19:40", door: films }
  - { at: "Mon 19:44", load: { guest: 130, cpu: 60% } }
  - { at: "Mon 19:50", down: host3, yes: true }
  - { at: "Mon 20:05", door: films }
ends: Mon 20:25
expect:
  - { at: "Mon 19:59", told: [130] }
  - { at: "Mon 20:20", running: [130] }
