# Tuesday is skipped. The host is woken before midnight, so that it is ready for Wednesday's window.
home: single
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: medium, mac: "a8:a1:59:00:00:01", wake: { proven: true }, lease: 10m }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: nights, hosts: [host1], run: [{ from: "00:00", to: "08:00" }] }]
begins: Mon 06:00
events: [{ at: "Mon 20:00", down: host1, from: "Tue 00:00", for: 1d }]
ends: Wed 01:00
expect:
  - { from: "Mon 09:00", until: "Tue 23:45", off: [host1] }
  - { from: "Wed 00:00", on: [host1] }
