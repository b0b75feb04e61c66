# After the power button the hibernated desktop waits until its host has been on for twenty minutes.
home: reference
guests: [{ vmid: 170, kind: vm, name: desk, host: host2, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [170] }, prefer: [host2], otherwise: { hibernate: { else: keep-awake } } }]
begins: Sun 08:00
events:
  - { at: "Sun 08:10", down: host2 }
  - { at: "Sun 10:00", press: host2 }
ends: Sun 10:40
expect:
  - { from: "Sun 08:30", until: "Sun 10:19", saved: [170] }
  - { at: "Sun 10:10", told: [170] }
  - { from: "Sun 10:25", running: { 170: host2 } }
