# The voter host2 is tested while host1 and host3 have the quorum. It is not woken for its vote, so nobody is warned.
home: stock
hosts: [{ name: host3, state: on }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [103] }, otherwise: shutdown }]
  quorum: { voters: [host2] }
  policies: [{ name: day, hosts: [host2, host3], run: [{ from: "08:00", to: "18:00" }] }]
begins: Mon 12:00
events: [{ at: "Mon 12:30", test-wake: host2, yes: true }]
ends: Mon 12:50
expect:
  - { from: "Mon 12:05", at_most: { notices: 0, seconds_without_quorum: 0 } }
  - { at: "Mon 12:45", on: [host2], running: { 103: host2 } }
