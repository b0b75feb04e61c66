# host3 is booked for the evening, and drained at noon to be opened. It stays off.
home: reference
hosts: [{ name: host2, state: off }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
begins: Mon 08:00
events:
  - { at: "Mon 09:00", up: host3, from: "Mon 18:00", for: 3h, by: anna }
  - { at: "Mon 12:00", drain: host3, yes: true }
ends: Mon 20:00
expect:
  - { off: [host3] }
