# Before 9.2.25, PVE renews an ACME certificate 30 days before its end, whatever its lifetime.
home: reference
hosts: [{ name: host2, version: "9.2.24", certificate: { ends_in_days: 25, acme: true, lifetime_days: 45 } }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", enforce: true, upkeep: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "0 20 * * Sat", for: 2h }] }
begins: Sat 21:30
ends: Mon 01:30
expect:
  - { at: "Sun 01:00", on: [host2] }
  - { from: "Sun 06:25", until: "Mon 01:30", off: [host2] }
