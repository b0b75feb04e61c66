# After a power cut, host2 does not start by itself. spot wakes it, so the owner gets a remark and no alarm.
home: stock
hosts: [{ name: host1, starts_with_power: true }, { name: host2, boot_seconds: 150 }, { name: host3, starts_with_power: true }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
begins: Tue 02:30
events:
  - { at: "Tue 03:00", cut: host1 }
  - { at: "Tue 03:00", cut: host2 }
  - { at: "Tue 03:00", cut: host3 }
  - { at: "Tue 03:00", spot_loses_power: 42m }
  - { at: "Tue 03:40", mains_back: host1 }
  - { at: "Tue 03:40", mains_back: host2 }
  - { at: "Tue 03:40", mains_back: host3 }
ends: Tue 04:10
expect:
  - { from: "Tue 03:40", at_most: { notices: 0 } }
  - { at: "Tue 04:05", on: [host2], running: [103] }
