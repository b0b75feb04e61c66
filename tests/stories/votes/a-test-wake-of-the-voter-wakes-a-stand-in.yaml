# The cluster needs the vote of host2, so host3 is woken for the time of the test, and sleeps again afterwards.
home: stock
hosts: [{ name: host3, state: off }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [103] }, otherwise: shutdown }]
begins: Mon 12:00
events: [{ at: "Mon 12:30", test-wake: host2, yes: true }]
ends: Mon 14:00
expect:
  - { from: "Mon 12:05", at_most: { notices: 0, seconds_without_quorum: 0 } }
  - { on_for: { host2: { at_most: 7170s }, host3: { at_least: 3m } } }
  - { at: "Mon 13:55", on: [host2], off: [host3], running: { 103: host2 } }
