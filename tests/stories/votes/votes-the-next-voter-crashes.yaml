# host2 has just taken the vote back when its power fails. host3 is still on, so it keeps the vote until host2 is back.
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
  - { at: "Mon 12:59", cut: host2 }
  - { at: "Mon 14:00", mains_back: host2 }
  - { at: "Mon 14:01", switch_on: host2 }
ends: Mon 15:30
expect:
  - { at: "Mon 12:58", on: [host2] }
  - { from: "Mon 09:00", until: "Mon 14:01", on: [host3] }
  - { from: "Mon 15:00", on: [host2], off: [host3] }
  - { at_most: { seconds_without_quorum: 0 } }
