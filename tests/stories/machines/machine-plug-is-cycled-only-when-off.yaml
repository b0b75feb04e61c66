# host3 has nothing but a socket, which is on already. Once its meter has shown the host off for a minute it is switched off and on. When the kernel hangs, the host is silent and draws power: the socket stays on.
# This story needs the close pace.
home: reference
hosts: [{ name: host2, state: off }, { name: host3, state: off, plug: true }]
settings: { ways: { plug3: { plug: host3 } } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, wake: { by: [plug3] }, watts: { from: plug3 } }
begins: Mon 09:00
events:
  - { at: "Mon 10:00", up: host3, for: 1h, by: anna }
  - { at: "Mon 12:00", up: host3, for: 3h, by: anna }
  - { at: "Mon 13:00", crash: host3 }
ends: Mon 14:00
expect:
  - { from: "Mon 10:05", until: "Mon 10:59", on: [host3] }
  - { at: "Mon 11:10", off: [host3] }
  - { at: "Mon 12:05", on: [host3] }
  - { at: "Mon 13:30", told: [host3] }
