# host3 is on and has a vote, so `spot down host2` powers host2 off; host3 keeps the vote until the pause ends.
home: equals
hosts: [{ name: host3, state: off }]
guests: [{ vmid: 101, host: host1 }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
begins: Mon 12:00
events:
  - { at: "Mon 20:45", up: host3, for: 1h, by: owner }
  - { at: "Mon 21:00", down: host2, for: 6h, by: owner, yes: true }
ends: Tue 05:00
expect:
  - { at: "Mon 20:59", on: [host2] }
  - { from: "Mon 21:20", until: "Tue 02:50", off: [host2], on: [host3] }
  - { at: "Tue 04:00", on: [host2], off: [host3] }
  - { at_most: { seconds_without_quorum: 0 } }
