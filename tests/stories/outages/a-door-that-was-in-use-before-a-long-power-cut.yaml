# The last request came before an hour without power. Nobody waits for the guest any more.
home: reference
hosts: [{ name: host1, starts_with_power: true }, { name: host2, state: off }]
guests: [{ vmid: 120, kind: ct, name: games, host: host2, state: stopped }]
settings: { doors: { games: { guest: 120, idle: 20m } } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [120] }, otherwise: shutdown }]
begins: Mon 07:00
events:
  - { at: "Mon 07:30", door: games }
  - { at: "Mon 07:45", cut: host1 }
  - { at: "Mon 07:45", cut: host2 }
  - { at: "Mon 07:45", spot_loses_power: 62m }
  - { at: "Mon 08:45", mains_back: host1 }
  - { at: "Mon 08:45", mains_back: host2 }
  - { at: "Mon 09:30", door: games }
ends: Mon 09:45
expect:
  - { from: "Mon 08:45", until: "Mon 09:29", off: [host2] }
  - { at: "Mon 09:40", running: { 120: host2 } }
