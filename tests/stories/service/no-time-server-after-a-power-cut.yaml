# The router is VM 100. It starts only with quorum, so no time server is reached.
home: stock
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
begins: Tue 02:30
events:
  - { at: "Tue 03:00", cut: host1 }
  - { at: "Tue 03:00", cut: host2 }
  - { at: "Tue 03:00", spot_loses_power: 42m }
  - { at: "Tue 03:30", clock_state: unsynchronised }
  - { at: "Tue 03:40", mains_back: host1 }
  - { at: "Tue 03:40", mains_back: host2 }
  - { at: "Tue 07:00", up: host2, for: 2h, yes: true }
ends: Tue 12:00
expect:
  - { at: "Tue 04:05", running: [100, 101, 102, 103] }
  - { at: "Tue 07:15", on: [host2] }
