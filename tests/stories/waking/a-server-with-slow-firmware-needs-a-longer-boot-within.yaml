# The firmware of host3 takes six and a half minutes, so its boot may as well have come from the power button.
# It passes the test wake only after its `boot_within` was raised.
home: reference
hosts: [{ name: host3, state: on, boot_seconds: 450 }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: low }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: false }, enforce: true }
begins: Mon 12:00
events:
  - { at: "Mon 12:10", test-wake: host3, yes: true }
  - at: "Mon 13:30"
    policy:
      hosts:
        host1: { tier: low }
        host2: { tier: low }
        host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: false }, enforce: true, boot_within: 15m }
  - { at: "Mon 13:35", test-wake: host3, yes: true }
ends: Mon 15:00
expect:
  - { at: "Mon 13:25", on: [host3], shown: [unproven], of: [host3] }
  - { at: "Mon 14:55", off: [host3] }
