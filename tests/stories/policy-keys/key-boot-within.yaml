# host2 and host3 take six minutes to boot. host2 should do it within two (`boot_within: 2m`), host3 within ten.
# The owner is notified of host2, and not of host3.
home: reference
hosts:
  - { name: host2, state: off, boot_seconds: 360 }
  - { name: host3, boot_seconds: 360 }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, boot_within: 2m }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { any: true }, pinned: true }
  policies: []
begins: Mon 07:30
events:
  - { at: "Mon 10:00", up: [host2, host3], for: 2h, by: anna }
ends: Mon 13:30
expect:
  - { at: "Mon 10:05", told: [host2] }
  - { at: "Mon 10:30", on: [host2, host3] }
  - { from: "Mon 07:30", until: "Mon 11:20", at_most: { notices: 0 }, of: [host3] }
