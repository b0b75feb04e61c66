# host2 has stayed on for hours for lack of a test wake. After the test, its `min_on` is no cause for a warning.
home: reference
hosts: [{ name: host2, boot_seconds: 40, shutdown_seconds: 20 }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: false }, min_on: 30m }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
begins: Mon 00:00
events:
  - { at: "Mon 12:00", test-wake: host2, yes: true }
ends: Mon 13:30
expect:
  - { warned: [unproven], of: [host2] }
  - { from: "Mon 12:15", at_most: { notices: 0 } }
  - { at: "Mon 13:25", off: [host2] }
