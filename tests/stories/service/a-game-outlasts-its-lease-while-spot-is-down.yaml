# The lease of the power button ends while spot is being updated, in the middle of a game. The game goes on.
home: reference
hosts: [{ name: host2, state: off }]
guests:
  - { vmid: 203, kind: vm, name: games, host: host3, state: stopped, onboot: true, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [203] }, prefer: [host3], otherwise: shutdown }
begins: Sat 17:30
ends: Sun 00:30
events:
  - { at: "Sat 18:00", press: host3 }
  - { at: "Sat 18:10", load: { guest: 203, cpu: 60% } }
  - { at: "Sat 21:10", service_down: 1h }
expect:
  - { from: "Sat 18:10", until: "Sun 00:30", running: [203] }
