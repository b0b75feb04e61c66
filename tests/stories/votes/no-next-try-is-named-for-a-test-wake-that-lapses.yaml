# host3 is unplugged while it sleeps. In the evening a test wake of host2 needs its vote, so spot tries to wake it. The
# test wake lapses after half an hour, and the status names no time for an attempt after that.
home: stock
hosts: [{ name: host2, state: on }, { name: host3, state: off }]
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
begins: Mon 18:30
events:
  - { at: "Mon 19:00", cut: host3 }
  - { at: "Mon 19:10", test-wake: host2, yes: true }
ends: Mon 21:00
expect:
  - { warned: [wake_failing], of: [host3] }
  - { from: "Mon 19:10", until: "Mon 21:00", on: [host2] }
