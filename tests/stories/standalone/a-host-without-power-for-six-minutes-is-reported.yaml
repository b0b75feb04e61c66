# The five minutes before the warning count from the host's last answer.
home: single
hosts: [{ name: host1, starts_with_power: true, boot_seconds: 80 }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: medium, mac: "a8:a1:59:00:00:01", wake: { proven: true } }
  policies: [{ name: day, hosts: [host1], run: [{ from: "07:00", to: "18:00" }] }]
begins: Mon 07:00
events:
  - { at: "Mon 08:00", cut: host1 }
  - { at: "Mon 08:05", mains_back: host1 }
ends: Mon 08:30
expect:
  - { from: "Mon 08:04", warned: [host_lost], of: [host1] }
