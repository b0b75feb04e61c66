# A window closes 31 minutes before the next one opens, so a sleep is just worth it. A minute later one guest is off and
# the other is still shutting down. The host sleeps all the same: the first guest was not stopped for nothing.
# This story needs the close pace.
home: single
guests:
  - { vmid: 101, shutdown_seconds: 100 }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: medium, mac: "a8:a1:59:00:00:01", wake: { proven: true }, min_off: 5m, enforce: true }
  guests:
    - { match: { any: true }, otherwise: shutdown }
  policies:
    - { name: early, hosts: [host1], run: [{ from: "0 7 * * *", for: 89m }] }
    - { name: late, hosts: [host1], run: [{ from: "0 9 * * *", for: 2h }] }
begins: Mon 07:30
ends: Mon 09:30
expect:
  - { at: "Mon 08:40", off: [host1] }
  - { at: "Mon 09:05", on: [host1], running: [100, 101] }
