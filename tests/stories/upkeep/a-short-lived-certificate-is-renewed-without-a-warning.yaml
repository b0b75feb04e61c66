# A certificate of six days always expires within ten. PVE renews it in time, so nobody is warned.
home: reference
hosts: [{ name: host2, version: "9.2.25", certificate: { ends_in_days: 4, acme: true, lifetime_days: 6 } }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", enforce: true, upkeep: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "0 20 * * Sat", for: 2h }] }
begins: Sat 21:30
ends: Tue 01:30
expect:
  - { from: "Sat 22:30", until: "Mon 00:30", off: [host2] }
  - { at: "Mon 01:00", on: [host2] }
  - { from: "Mon 06:25", until: "Tue 01:30", off: [host2] }
