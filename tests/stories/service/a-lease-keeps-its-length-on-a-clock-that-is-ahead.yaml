# After a power cut, the machine of spot boots with a clock that is three hours ahead.
# anna takes a lease before any host answers. It lasts for two real hours.
home: stock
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
  - { at: "Tue 03:00", spot_loses_power: 40m }
  - { at: "Tue 03:30", clock_state: unsynchronised }
  - { at: "Tue 03:30", clock_step: 3h }
  - { at: "Tue 03:41", up: host3, for: 2h, by: anna, yes: true }
  - { at: "Tue 03:43", mains_back: host1 }
  - { at: "Tue 03:43", mains_back: host2 }
  - { at: "Tue 03:55", up: host2, for: 6h, yes: true }
  - { at: "Tue 04:10", service_down: 1m }
  - { at: "Tue 04:30", clock_step: 0s }
  - { at: "Tue 04:30", clock_state: synchronised }
ends: Tue 06:00
expect:
  - { from: "Tue 04:05", until: "Tue 05:39", on: [host3], running: [100, 101, 102, 103] }
  - { at: "Tue 05:55", off: [host3] }
