# host3 was switched off with `spot down`, and is later asked for for three hours. It takes the vote like any other host.
home: equals
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, lease: 10m }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, lease: 10m }
begins: Mon 08:00
events:
  - { at: "Mon 08:05", down: host3, yes: true }
  - { at: "Mon 09:00", up: host3, for: 3h }
ends: Mon 12:30
expect:
  - { from: "Mon 09:45", until: "Mon 11:45", on: [host3], off: [host2] }
  - { from: "Mon 12:20", on: [host2], off: [host3] }
  - { at_most: { seconds_without_quorum: 0 } }
