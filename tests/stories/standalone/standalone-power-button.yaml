# The owner shuts the only host down in its window, and switches it on at night. It stays off until then,
# stays on for its lease, and sleeps again.
# Its shutdown falls between two looks and no other host saw it, so spot cannot tell it from a crash:
# it reports the host as lost, and the open window does not wake it.
home: single
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: medium, mac: "a8:a1:59:00:00:01", wake: { proven: true }, lease: 1h }
  guests:
    - { match: { any: true }, otherwise: shutdown }
  policies:
    - { name: by-day, hosts: [host1], run: [{ from: "0 7 * * *", to: "0 22 * * *" }] }
begins: Mon 19:00
events:
  - { at: "Mon 20:00", press: host1 }
  - { at: "Mon 23:00", press: host1 }
ends: Tue 00:30
expect:
  - { from: "Mon 20:05", until: "Mon 22:59", off: [host1] }
  - { from: "Mon 23:02", until: "Mon 23:59", on: [host1] }
  - { at: "Tue 00:20", off: [host1] }
  - { warned: [goes_off], of: [host1] }
  - { warned: [host_lost], of: [host1] }
