# `spot up` follows `spot down` at once. A PiKVM ignores the press while the host still has power.
home: reference
hosts: [{ name: host2, bmc: true, shutdown_seconds: 50 }]
settings: { ways: { kvm: { button: host2 } } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low, mac: "a8:a1:59:00:00:01" }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true, by: [kvm] } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
begins: Mon 10:00
events:
  - { at: "Mon 10:20", down: host2 }
  - { at: "Mon 10:20:25", up: host2, for: 1h }
ends: Mon 10:40
expect:
  - { at: "Mon 10:21:20", off: [host2] }
  - { from: "Mon 10:26", on: [host2] }
