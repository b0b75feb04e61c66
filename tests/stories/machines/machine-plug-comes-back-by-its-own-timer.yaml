# spot is killed while the socket is off, and stays away for ten minutes. The socket switches itself on again.
home: reference
hosts: [{ name: host2, state: off }, { name: host3, state: off, plug: true }]
settings: { ways: { plug3: { plug: host3 } } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, wake: { by: [plug3] } }
begins: Mon 09:50
events:
  - { at: "Mon 10:00", up: host3, for: 1h, by: anna }
  - { at: "Mon 10:01:12", service_down: 10m }
ends: Mon 10:15
expect:
  - { at: "Mon 10:01:12", off: [host3] }
  - { at: "Mon 10:05", on: [host3] }
