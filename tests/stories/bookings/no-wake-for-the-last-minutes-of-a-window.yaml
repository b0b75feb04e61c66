# A time off ends ten minutes before the window closes. That is less than min_on, so the host is not woken.
home: single
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: medium, mac: "a8:a1:59:00:00:01", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: mornings, hosts: [host1], run: [{ from: "08:00", to: "12:00" }] }]
begins: Mon 10:00
events: [{ at: "Mon 10:05", down: host1, until: "Mon 11:50", yes: true }]
ends: Mon 12:20
expect: [{ from: "Mon 10:20", off: [host1] }]
