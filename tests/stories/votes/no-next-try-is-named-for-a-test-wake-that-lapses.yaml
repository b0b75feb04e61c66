# The owner shuts host3 down and unplugs it. In the evening a test wake of host2 needs its vote. Twelve hours after the
# shutdown, spot tries to wake host3, as the status has said. The test wake lapses before the fourth attempt, so the
# status names no time for that attempt.
home: stock
hosts: [{ name: host2, state: on }, { name: host3, state: on }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { any: true }, otherwise: shutdown }
  policies:
    - { name: evening, hosts: [host2], run: [{ from: "17:00", for: 8h }] }
    - { name: night, hosts: [host3], run: [{ from: "02:00", for: 1h }] }
begins: Mon 09:10
events:
  - { at: "Mon 09:22", press: host3 }
  - { at: "Mon 09:32", cut: host3 }
  - { at: "Mon 19:10", test-wake: host2, yes: true }
ends: Mon 23:00
expect:
  - { warned: [wake_failing], of: [host3] }
  - { from: "Mon 19:10", until: "Mon 23:00", on: [host2] }
