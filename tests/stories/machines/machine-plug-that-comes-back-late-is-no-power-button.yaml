# The service dies while the socket of host3 is off, and returns after the lease has ended. The socket is switched on, and
# host3 starts. Nobody pressed its button, so it sleeps again after its `min_on`.
home: stock
hosts: [{ name: host3, plug: true, starts_with_power: true }]
settings: { ways: { socket: { assistant: host3 } } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true, by: [socket] } }
begins: Mon 07:30
events:
  - { at: "Mon 15:00", up: host3, for: 20m }
  - { at: "Mon 15:01:12", service_down: 40m }
ends: Mon 17:00
expect:
  - { at: "Mon 15:40", off: [host3] }
  - { at: "Mon 15:46", on: [host3] }
  - { at: "Mon 16:45", off: [host3] }
