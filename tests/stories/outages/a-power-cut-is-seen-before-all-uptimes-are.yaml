# After a power cut both hosts start with the power. When spot first sees the cluster again, host2 is a member but has
# not reported its uptime. It was not switched on manually, so it sleeps when its window closes.
home: reference
hosts:
  - { name: host1, boot_seconds: 75 }
  - { name: host2, boot_seconds: 96, starts_with_power: true }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  policies: [{ name: day, hosts: [host2], run: [{ from: "08:00", to: "18:00" }] }]
begins: Mon 12:00
events:
  - { at: "Mon 17:00", cut: host1 }
  - { at: "Mon 17:00", cut: host2 }
  - { at: "Mon 17:00", spot_loses_power: 1308s }
  - { at: "Mon 17:20", mains_back: host1 }
  - { at: "Mon 17:20", mains_back: host2 }
ends: Mon 19:00
expect:
  - { at: "Mon 17:50", on: [host2] }
  - { at: "Mon 19:00", off: [host2] }
