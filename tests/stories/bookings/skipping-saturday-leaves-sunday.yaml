# The window lasts the whole weekend, and only Saturday is skipped.
home: single
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: medium, mac: "a8:a1:59:00:00:01", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: w, hosts: [host1], run: [{ from: "Sat 09:00", to: "Sun 23:00" }] }]
begins: Fri 19:00
events: [{ at: "Fri 20:00", down: host1, from: "Sat 00:00", for: 1d }]
ends: Sun 01:00
expect: [{ at: "Sun 00:30", on: [host1] }, { warned: [goes_off], of: [host1] }]
