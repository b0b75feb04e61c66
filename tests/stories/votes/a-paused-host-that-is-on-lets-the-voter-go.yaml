# host3 is paused, and on only for the lease of a guest. Its vote counts, so `spot down host2` powers host2 off.
home: equals
guests: [{ vmid: 130, kind: vm, name: games, host: host3, state: stopped, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, lease: 10m }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, lease: 10m }
  guests: [{ match: { vmid: [130] }, prefer: [host3], otherwise: shutdown }]
begins: Mon 08:00
events:
  - { at: "Mon 08:05", down: host3, yes: true }
  - { at: "Mon 08:30", up: 130, for: 1h }
  - { at: "Mon 08:40", down: host2, yes: true }
ends: Mon 09:45
expect:
  - { from: "Mon 08:50", on: [host3], off: [host2] }
  - { at_most: { seconds_without_quorum: 0 } }
