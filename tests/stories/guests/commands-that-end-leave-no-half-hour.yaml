# A later lease is cancelled while its host waits for it, and a test wake passes. Neither end is a surprise, so no half hour follows.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", min_on: 3m }
begins: Mon 04:00
events:
  - { at: "Mon 09:00", up: host2, for: 1h, by: anna }
  - { at: "Mon 09:05", up: host2, from: "Mon 10:20", for: 2h, by: anna }
  - { at: "Mon 10:05", release: host2, by: anna }
  - { at: "Mon 12:00", test-wake: host3 }
ends: Mon 13:00
expect:
  - { at: "Mon 10:04", on: [host2] }
  - { from: "Mon 10:10", off: [host2] }
  - { at: "Mon 12:02", on: [host3] }
  - { from: "Mon 12:25", off: [host3] }
