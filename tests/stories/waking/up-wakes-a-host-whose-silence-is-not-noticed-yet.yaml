# `spot up` comes before the first look that misses the host.
home: reference
hosts: [{ name: host1, mac: "a8:a1:59:00:00:01", starts_with_power: false }, { name: host2, state: off }]
settings: { here: outside }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: medium, mac: "a8:a1:59:00:00:01", wake: { proven: true } }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
begins: Mon 10:00
events:
  - { at: "Mon 10:20:01", cut: host1 }
  - { at: "Mon 10:20:02", mains_back: host1 }
  - { at: "Mon 10:20:03", up: host1, for: 1h }
ends: Mon 10:40
expect: [{ from: "Mon 10:28", on: [host1] }]
