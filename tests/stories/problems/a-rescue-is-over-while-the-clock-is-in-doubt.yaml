# host2 loses its power while no time server is reached. host3 brings the quorum back, and the owner hears so.
home: stock
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
begins: Tue 02:30
events:
  - { at: "Tue 03:00", spot_loses_power: 35m }
  - { at: "Tue 03:30", clock_state: unsynchronised }
  - { at: "Tue 03:40", cut: host2 }
ends: Tue 04:15
expect:
  - { from: "Tue 03:40", warned: [rescue], of: [host3] }
  - { from: "Tue 03:40", over: [host3] }
