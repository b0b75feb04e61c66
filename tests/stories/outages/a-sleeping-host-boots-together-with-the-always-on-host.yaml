# After a power cut, PVE is slow to report the uptime of host1. It still explains why host2 has come up.
home: reference
hosts:
  - { name: host1, starts_with_power: true, boot_seconds: 75 }
  - { name: host2, state: off, starts_with_power: true, boot_seconds: 75 }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: morning, hosts: [host2], run: [{ from: "08:00", for: 1h }] }]
begins: Mon 07:30
events:
  - { at: "Mon 10:17:32", cut: host1 }
  - { at: "Mon 10:17:32", cut: host2 }
  - { at: "Mon 10:17:32", spot_loses_power: 716s }
  - { at: "Mon 10:28:01", mains_back: host1 }
  - { at: "Mon 10:28:01", mains_back: host2 }
  - { at: "Mon 10:29:17", figures_freeze: { host: host1, for: 100s } }
ends: Mon 11:30
expect:
  - { at: "Mon 11:25", off: [host2] }
