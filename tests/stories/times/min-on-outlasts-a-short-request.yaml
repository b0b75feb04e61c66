# The reply names the end of `min_on`, and not that of the request.
home: reference
hosts: [{ name: host2, state: off }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, min_on: 1h }
begins: Mon 09:45
events:
  - { at: "Mon 10:00", up: host3, for: 10m }
ends: Mon 11:30
expect:
  - { at: "Mon 10:55", on: [host3] }
  - { at: "Mon 11:15", off: [host3] }
