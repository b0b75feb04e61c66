# host3 stays on for its pinned guest and has a vote, so the empty host2 sleeps.
home: equals
guests: [{ vmid: 101, host: host3 }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [101] }, pinned: true }]
begins: Mon 07:30
events: []
ends: Tue 07:00
expect:
  - { from: "Mon 13:00", off: [host2], on: [host3] }
