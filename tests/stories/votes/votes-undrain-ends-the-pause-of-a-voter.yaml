# The owner drains host2, switches it off with `spot down`, and ends the drain after his work. That ends the pause too,
# so host2 is woken and takes the vote back.
home: stock
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [103] }, prefer: [host2], otherwise: shutdown }
begins: Sat 09:00
events:
  - { at: "Sat 09:10", drain: host2, yes: true }
  - { at: "Sat 09:20", down: host2, yes: true }
  - { at: "Sat 10:30", undrain: host2 }
ends: Sat 11:45
expect:
  - { at: "Sat 10:25", off: [host2], on: [host3] }
  - { from: "Sat 11:30", off: [host3], running: { 103: host2 } }
  - { at_most: { seconds_without_quorum: 0 } }
