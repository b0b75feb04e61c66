# After the power cut, the Raspberry Pi of spot boots with an old time, so its journal shows no absence.
home: reference
hosts: [{ name: host1, mac: "a8:a1:59:00:00:01", starts_with_power: false }, { name: host2, state: off }]
settings: { here: outside }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low, mac: "a8:a1:59:00:00:01" }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
begins: Mon 10:00
events:
  - { at: "Mon 10:20", cut: host1 }
  - { at: "Mon 10:20", spot_loses_power: 20m }
  - { at: "Mon 10:30", clock_step: "-1h" }
  - { at: "Mon 10:30", clock_state: unsynchronised }
  - { at: "Mon 10:39", mains_back: host1 }
ends: Mon 11:00
expect: [{ from: "Mon 10:48", on: [host1], running: [100] }]
