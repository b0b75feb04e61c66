# No time server answers after a reboot. A booking that begins by the estimated time also ends by it.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: day, hosts: [host3], run: [{ from: "10:30", to: "20:00" }] }]
begins: Mon 07:30
events:
  - { at: "Mon 07:40", down: host3, from: "Mon 09:00", for: 1h }
  - { at: "Mon 08:00", spot_loses_power: 2m }
  - { at: "Mon 08:01", clock_state: unsynchronised }
ends: Mon 11:00
expect: [{ at: "Mon 10:50", on: [host3] }]
