# The window of host2 opens an hour after that of host3, so host2 does not sleep in between.
# When it closes, host3 has only an hour left, so host2 does not sleep then either.
home: stock
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, lease: 10m }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { tag: build }, prefer: [host2], otherwise: shutdown }
  policies:
    - { name: render, hosts: [host3], run: [{ from: "0 9 * * *", for: 4h }] }
    - { name: office, hosts: [host2], run: [{ from: "0 10 * * *", for: 2h }] }
begins: Mon 08:30
ends: Mon 13:30
expect:
  - { on: [host2], running: [103] }
  - { from: "Mon 13:05", off: [host3] }
