# host2 hangs in its firmware when it is to take the vote back. host3 keeps the vote, and the owner is told.
# He switches host2 off and on, and host3 sleeps.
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
  - { at: "Mon 12:00", no_boot: host2 }
  - { at: "Mon 15:00", cut: host2 }
  - { at: "Mon 15:01", mains_back: host2 }
  - { at: "Mon 15:02", switch_on: host2 }
ends: Mon 16:30
expect:
  - { at: "Mon 11:00", off: [host2] }
  - { from: "Mon 09:00", until: "Mon 15:02", on: [host3] }
  - { at: "Mon 13:20", shown: [wake_failing], of: [host2] }
  - { from: "Mon 16:00", on: [host2], off: [host3] }
  - { at_most: { seconds_without_quorum: 0 } }
