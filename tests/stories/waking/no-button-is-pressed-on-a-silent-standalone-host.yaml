# Behind a proxy, a host without power looks like one whose API has died. So its power button is not pressed.
home: single
hosts: [{ name: host1, behind_proxy: true, starts_with_power: false, bmc: true }]
settings: { ways: { kvm: { button: host1 } } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: medium, wake: { proven: true, by: [kvm] } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
begins: Mon 10:00
events:
  - { at: "Mon 10:20", cut: host1 }
  - { at: "Mon 10:25", mains_back: host1 }
  - { at: "Mon 10:40", up: host1, for: 1h }
ends: Mon 11:00
expect:
  - { from: "Mon 10:21", off: [host1] }
  - { at: "Mon 10:42", shown: [not_sent], of: [host1] }
