# A doubtful clock keeps host2 on all night, and the owner is warned of that. Once the clock is right, host2 sleeps at
# the end of a lease, without another warning about the same hours.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: day, hosts: [host2], run: [{ from: "08:00", for: 10h }] }]
begins: Mon 17:00
events:
  - { at: "Mon 17:10", spot_loses_power: 5m }
  - { at: "Mon 17:12", clock_state: unsynchronised }
  - { at: "Tue 01:30", up: host2, for: 1h }
  - { at: "Tue 01:35", clock_state: synchronised }
ends: Tue 03:00
expect:
  - { until: "Mon 18:00", warned: [clock_unsure] }
  - { from: "Tue 02:15", at_most: { notices: 0 } }
  - { at: "Tue 02:55", off: [host2] }
