# host2 and host3 cost the same. host2 is rebooted, and host3 is woken for the quorum. It saves nothing to keep host3,
# so host2 gets its vote back and keeps its guest. An orderly reboot is not reported as a lost host.
home: stock
guests: [{ vmid: 103, onboot: true }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: medium, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [103] }, prefer: [host2], otherwise: shutdown }
begins: Sat 04:00
events:
  - { at: "Sat 08:59", boot_slow: { host: host2, by: 4m } }
  - { at: "Sat 09:00", reboot: host2 }
ends: Sat 10:30
expect:
  - { from: "Sat 09:15", on: [host2], running: [103] }
  - { at: "Sat 10:25", off: [host3] }
  - { from: "Sat 08:59", at_most: { notices: 0 }, of: [host2] }
