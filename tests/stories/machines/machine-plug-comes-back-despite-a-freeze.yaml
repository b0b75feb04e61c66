# The host is frozen within the 15 s in which its socket is off. The socket is switched on again all the same.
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
  - { at: "Mon 10:00", up: host3, for: 1h, by: anna }
  - { at: "Mon 10:01:12", freeze: host3 }
ends: Mon 10:10
expect:
  - { at: "Mon 10:01:12", off: [host3] }
  - { at: "Mon 10:05", on: [host3] }
