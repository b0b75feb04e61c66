# A test wake proves that the only host wakes, although nothing answers in between. Only then does it
# sleep by itself.
home: single
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: medium, mac: "a8:a1:59:00:00:01", wake: { proven: false }, enforce: true }
  guests:
    - { match: { any: true }, otherwise: shutdown }
  policies:
    - { name: by-day, hosts: [host1], run: [{ from: "0 7 * * *", to: "0 22 * * *" }] }
begins: Mon 21:30
events:
  - { at: "Mon 22:30", test-wake: host1, yes: true }
ends: Mon 23:40
expect:
  - { from: "Mon 21:30", until: "Mon 22:29", on: [host1], running: [100, 101] }
  - { at: "Mon 22:20", told: [host1] }
  - { at: "Mon 23:35", off: [host1] }
  - { at_most: { shutdowns: 2 }, of: [host1] }
