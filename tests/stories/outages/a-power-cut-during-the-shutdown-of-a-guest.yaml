# The task of the shutdown dies with its host. That does not mean that the guest ignores shutdowns.
home: reference
hosts:
  - { name: host1, starts_with_power: true, boot_seconds: 75 }
  - { name: host2, starts_with_power: true, boot_seconds: 75 }
guests: [{ vmid: 120, kind: vm, name: files, host: host2, onboot: true, shutdown_seconds: 60 }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [120] }, otherwise: shutdown }]
  policies: [{ name: day, hosts: [host2], run: [{ from: "07:00", to: "12:00" }] }]
begins: Mon 07:00
events:
  - { at: "Mon 12:00:30", cut: host1 }
  - { at: "Mon 12:00:30", cut: host2 }
  - { at: "Mon 12:00:30", spot_loses_power: 716s }
  - { at: "Mon 12:11", mains_back: host1 }
  - { at: "Mon 12:11", mains_back: host2 }
ends: Mon 13:15
expect:
  - { at: "Mon 13:10", off: [host2] }
