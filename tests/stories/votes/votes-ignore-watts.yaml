# The cheapest voter is chosen by watts: the 15 W host stays on for the vote, the 110 W host sleeps.
home: equals
guests: [{ vmid: 101, host: host1 }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, watts: { off: 2, idle: 110, busy: 300 } }
    host3: { tier: medium, mac: "a8:a1:59:00:00:03", wake: { proven: true }, watts: { off: 1, idle: 15, busy: 50 } }
begins: Mon 07:30
events: []
ends: Tue 07:00
expect:
  - { from: "Mon 13:00", off: [host2], on: [host3] }
