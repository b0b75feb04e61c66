# host3 has the vote for its lease, and its owner reboots it without a drain. host2 stands in, and keeps the vote for
# the rest of that lease, so the second reboot costs no quorum. In its next lease host3 takes a turn again.
home: stock
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [103] }, otherwise: shutdown }
begins: Sat 05:30
events:
  - { at: "Sat 10:00", up: host3, for: 4h }
  - { at: "Sat 10:50", reboot: host3 }
  - { at: "Sat 11:45", reboot: host3 }
  - { at: "Sat 15:00", up: host3, for: 4h }
ends: Sat 16:00
expect:
  - { at: "Sat 10:45", off: [host2] }
  - { from: "Sat 11:00", until: "Sat 15:00", on: [host2] }
  - { from: "Sat 11:00", at_most: { seconds_without_quorum: 0 } }
  - { at: "Sat 14:30", off: [host3] }
  - { from: "Sat 15:45", off: [host2] }
  - { warned: [no_quorum] }
  - { warned: [rescue], of: [host2] }
