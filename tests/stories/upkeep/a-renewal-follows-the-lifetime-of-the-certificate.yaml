# From 9.2.25 on, PVE renews a certificate of 45 days only in its last 15. host2 sleeps until then, and is woken once.
home: reference
hosts: [{ name: host2, version: "9.2.25", certificate: { ends_in_days: 17, acme: true, lifetime_days: 45 } }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", enforce: true, upkeep: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "0 20 * * Sat", for: 2h }] }
begins: Sat 21:30
ends: Wed 01:30
expect:
  - { from: "Sat 22:30", until: "Tue 00:30", off: [host2] }
  - { at: "Tue 01:00", on: [host2] }
  - { from: "Tue 06:25", until: "Wed 01:30", off: [host2] }
