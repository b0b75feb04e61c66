# The mains fail while host3 has the vote, and its schedule is paused. host2 is woken, and host3 then goes off.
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
    - { name: render, hosts: [host3], run: [{ from: "0 9 * * *", for: 4h }], rest_when: "mains = battery" }
settings: { signals: { mains: online } }
begins: Mon 08:30
events:
  - { at: "Mon 11:00", signal: { mains: battery } }
ends: Mon 12:00
expect:
  - { at: "Mon 10:59", off: [host2] }
  - { from: "Mon 11:10", on: [host2], off: [host3] }
  - { at_most: { seconds_without_quorum: 0 } }
