# spot is killed when host3 has just taken the vote, when host2 has just been called, and over the end of the window.
# The vote changes hands all the same.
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
  - { at: "Mon 08:58", service_down: 3m }
  - { at: "Mon 12:52:45", service_down: 20m }
ends: Mon 14:30
expect:
  - { from: "Mon 10:00", until: "Mon 12:45", on: [host3], off: [host2] }
  - { from: "Mon 14:00", on: [host2], off: [host3] }
  - { at_most: { seconds_without_quorum: 0 } }
