# anna renders on host3. bob shuts it down for the night and confirms that her lease ends. anna is notified.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
begins: Mon 07:30
events:
  - { at: "Mon 16:00", up: host3, for: 8h, by: anna, because: rendering }
  - { at: "Mon 20:00", down: host3, by: bob, yes: true }
ends: Mon 22:00
expect:
  - { at: "Mon 19:50", on: [host3] }
  - { at: "Mon 20:05", told: [host3] }
  - { at: "Mon 21:00", off: [host3] }
