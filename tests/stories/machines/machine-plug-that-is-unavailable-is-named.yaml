# The socket becomes unavailable while it is off, and Home Assistant still accepts every request for it. The owner is told, and long after the wake has been given up the socket is switched on again.
home: reference
hosts: [{ name: host2, state: off }, { name: host3, state: off, plug: true }]
settings: { ways: { plug3: { assistant: host3 } } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, wake: { by: [plug3] } }
begins: Mon 09:50
events:
  - { at: "Mon 10:00", up: host3, for: 5m, by: anna }
  - { at: "Mon 10:01:12", cut: host3 }
  - { at: "Mon 10:20", mains_back: host3 }
ends: Mon 10:30
expect:
  - { from: "Mon 10:02", until: "Mon 10:19", off: [host3] }
  - { at: "Mon 10:18", told: [host3] }
  - { at: "Mon 10:25", on: [host3] }
