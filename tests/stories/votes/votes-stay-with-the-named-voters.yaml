# The policy names the voters, so host2 keeps the vote while host3 is on, and `spot down` does not switch it off.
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
  quorum: { voters: [host1, host2] }
begins: Mon 08:30
events: [{ at: "Mon 10:00", down: host2, by: anna }]
ends: Mon 11:00
expect:
  - { on: [host2], running: [103] }
  - { from: "Mon 09:05", on: [host3] }
