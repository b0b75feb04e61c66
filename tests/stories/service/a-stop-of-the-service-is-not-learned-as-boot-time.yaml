# The service is down for 20 minutes while host1 boots. That says nothing about how long a boot takes, so the next wake
# is no earlier for it.
home: single
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: medium, mac: "a8:a1:59:00:00:01", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: day, hosts: [host1], run: [{ from: "0 8 * * *", for: 10h }] }]
begins: Mon 07:30
events: [{ at: "Tue 07:55:05", service_down: 20m }]
ends: Wed 08:30
expect:
  - { from: "Tue 19:00", until: "Wed 07:53", off: [host1] }
  - { at: "Wed 08:00", running: { 100: host1, 101: host1 } }
