# host3 has the vote when its power fails. The quorum is lost until host2 has booted.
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
begins: Mon 08:30
events:
  - { at: "Mon 11:00", cut: host3 }
ends: Mon 14:00
expect:
  - { at: "Mon 10:59", off: [host2] }
  - { from: "Mon 11:03", on: [host2] }
  - { at: "Mon 11:45", running: [103] }
  - { at_most: { seconds_without_quorum: 120 } }
