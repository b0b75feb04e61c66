# host2 has a window every weekday, `except` on Tuesday: that is a holiday.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }], except: ["2026-01-06"] }
begins: Mon 07:30
events: []
ends: Wed 09:30
expect:
  - { from: "Mon 08:15", until: "Mon 17:55", on: [host2] }
  - { from: "Mon 18:45", until: "Wed 07:40", off: [host2] }
  - { at: "Wed 08:15", on: [host2] }
