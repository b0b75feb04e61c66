# This is a race. The traffic of a game counts for one poll longer than its CPU load. That must not look like a guest
# that only sends data, or spot announces half an hour of notice and then powers the host off at once.
home: reference
guests: [{ vmid: 120, kind: ct, name: games, host: host3, state: stopped }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [120] }, otherwise: shutdown }]
settings: { doors: { games: { guest: 120, idle: 20m } } }
begins: Mon 15:30
events:
  - { at: "Mon 15:45", door: games }
  - { at: "Mon 15:50", load: { guest: 120, cpu: 41%, network: 50 kB/s } }
  - { at: "Mon 16:55:20", load: { guest: 120, cpu: 1%, network: 0 kB/s } }
ends: Mon 17:40
expect:
  - { at: "Mon 17:10", running: [120] }
  - { at: "Mon 17:30", off: [host3] }
