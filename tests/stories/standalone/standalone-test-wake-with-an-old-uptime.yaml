# The host reports the uptime of a machine that never stopped, as PVE in a container does. The test wake cannot prove
# anything then. It powers the host off once, and ends.
home: single
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: medium, mac: "a8:a1:59:00:00:01" }
  guests: [{ match: { any: true }, otherwise: shutdown }]
begins: Mon 10:00
events:
  - { at: "Mon 10:05", keeps_uptime: host1 }
  - { at: "Mon 10:10", test-wake: host1 }
ends: Mon 11:00
expect:
  - { at_most: { shutdowns: 1 }, of: [host1] }
  - { from: "Mon 10:25", on: [host1], running: [100, 101] }
