# A second press would switch a running host off, so `spot up` says why it does nothing.
home: reference
hosts: [{ name: host1, mac: "a8:a1:59:00:00:01", starts_with_power: false, bmc: true }, { name: host2, state: off }]
settings: { here: outside, ways: { kvm: { button: host1 } } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low, wake: { by: [kvm] } }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
begins: Mon 10:00
events:
  - { at: "Mon 10:20", cut: host1 }
  - { at: "Mon 10:25", mains_back: host1 }
  - { at: "Mon 10:40", up: host1, for: 1h }
ends: Mon 11:00
expect:
  - { from: "Mon 10:21", off: [host1] }
  - { at: "Mon 10:42", shown: [not_sent], of: [host1] }
