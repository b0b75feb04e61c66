# The power fails while host2 boots for a request, and returns just before that wake runs out of time. host2 comes up
# some minutes later. That causes no warning, and host2 still sleeps at the end of that request.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: off, boot_seconds: 240 }]
guests: [{ vmid: 103, state: stopped, onboot: true }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
begins: Mon 16:30
events:
  - { at: "Mon 17:00", up: host2, for: 1h }
  - { at: "Mon 17:01", cut: host1 }
  - { at: "Mon 17:01", cut: host2 }
  - { at: "Mon 17:01", spot_loses_power: 390s }
  - { at: "Mon 17:06", mains_back: host1 }
  - { at: "Mon 17:06", mains_back: host2 }
ends: Mon 18:45
expect:
  - { at: "Mon 17:20", on: [host2] }
  - { at: "Mon 18:40", off: [host2] }
  - { until: "Mon 17:25", at_most: { notices: 0 } }
  - { at_most: { notices: 1 } }
