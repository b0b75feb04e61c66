# The only host that is on loses power unseen. It may be open for repair, so only `spot up` wakes it.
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
  - { at: "Mon 10:25", mains_back: host1 }
  - { at: "Mon 10:40", up: host1, for: 1h }
ends: Mon 11:00
expect:
  - { from: "Mon 10:21", until: "Mon 10:39", off: [host1] }
  - { from: "Mon 10:48", on: [host1], running: [100] }
