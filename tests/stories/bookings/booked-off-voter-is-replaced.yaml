# Three hosts with one vote each. host3 takes the vote while host2 is booked off. When both are, one of them stays on.
home: equals
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
begins: Mon 07:30
events:
  - { at: "Mon 11:00", down: host2, from: "Mon 12:30", for: 4h }
  - { at: "Mon 11:05", down: host3, from: "Mon 13:30", for: 4h }
ends: Mon 14:30
expect:
  - { at: "Mon 12:25", on: [host2], off: [host3] }
  - { from: "Mon 12:45", until: "Mon 14:30", on: [host3], off: [host2] }
