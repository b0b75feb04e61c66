# The recipe for upgrades on three hosts with equal votes: wake, drain, reboot twice, undrain.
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
  - { at: "Sat 10:00", up: host3, for: 1h }
  - { at: "Sat 10:03", drain: host3 }
  - { at: "Sat 10:50", reboot: host3 }
  - { at: "Sat 11:45", reboot: host3 }
  - { at: "Sat 12:00", undrain: host3 }
ends: Sat 13:00
expect:
  - { at_most: { seconds_without_quorum: 0 } }
  - { at: "Sat 11:55", on: [host3] }
  - { from: "Sat 12:45", off: [host3] }
