# A lease ends at midnight, too shortly before the monthly scrub for a sleep. No power-off is announced for that time.
home: reference
hosts: [{ name: host2, state: off, pools: [{ name: tank, scrubbed_days_ago: 27 }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, upkeep: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
begins: Sat 21:55
events:
  - { at: "Sat 22:00", up: host2, for: 2h }
ends: Sun 00:40
expect:
  - { from: "Sat 22:15", on: [host2] }
