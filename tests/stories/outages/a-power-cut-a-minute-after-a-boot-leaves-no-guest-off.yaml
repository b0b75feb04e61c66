# The two boots of host2 are less than two minutes apart, and spot has seen neither its loss nor its return.
home: stock
hosts:
  - { name: host1, votes: 3, boot_seconds: 40 }
  - { name: host2, state: off, starts_with_power: true, boot_seconds: 40 }
guests: [{ vmid: 103, state: stopped, onboot: false }]
settings: { here: outside }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown, in_use: wait }]
begins: Mon 16:30
events:
  - { at: "Mon 17:00", up: 103, for: 2h }
  - { at: "Mon 17:01:30", cut: host1 }
  - { at: "Mon 17:01:30", cut: host2 }
  - { at: "Mon 17:01:30", spot_loses_power: 3m }
  - { at: "Mon 17:01:40", mains_back: host1 }
  - { at: "Mon 17:01:40", mains_back: host2 }
ends: Mon 17:30
expect:
  - { at: "Mon 17:01:25", running: [103] }
  - { from: "Mon 17:07", running: [103] }
  - { at_most: { notices: 0 } }
