# The router was down, and the owner started it through spot. That does not let anybody stop it.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
begins: Mon 07:30
events:
  - { at: "Mon 07:32", stop_guest: 100 }
  - { at: "Mon 07:40", up: 100, for: 1h }
  - { at: "Mon 07:50", down: 100, by: kid, yes: true }
ends: Mon 08:00
expect: [{ at: "Mon 07:59", running: { 100: host1 } }]
