# The power fails before spot has seen a guest stop, so its shutdown seems to have failed. The guest is started again
# after the cut, and that failure must not keep the host on until the next evening.
home: single
hosts: [{ name: host1, starts_with_power: true }]
guests: [{ vmid: 100, shutdown_seconds: 90 }]
policy:
  timezone: Europe/Berlin
  hosts: { host1: { tier: medium, mac: "a8:a1:59:00:00:01", wake: { proven: true } } }
  guests: [{ match: { any: true }, otherwise: shutdown, in_use: wait }]
  policies: [{ name: evenings, hosts: [host1], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 18:00
events:
  - { at: "Mon 23:00:24", cut: host1 }
  - { at: "Mon 23:00:24", spot_loses_power: 1276s }
  - { at: "Mon 23:21", mains_back: host1 }
ends: Tue 01:00
expect:
  - { at: "Tue 00:30", off: [host1] }
