# The vote is not handed to a host that is on for an hour, or by its button.
home: equals
hosts: [{ name: host3, state: off }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
begins: Mon 07:30
events:
  - { at: "Mon 13:00", up: host3, for: 1h, by: anna }
  - { at: "Mon 17:00", press: host3 }
  - { at: "Mon 19:00", press: host3 }
ends: Mon 23:00
expect:
  - { on: [host2], running: { 101: host2 } }
  - { at: "Mon 19:10", off: [host3] }
  - { at_most: { seconds_without_quorum: 0, moves: 0 } }
