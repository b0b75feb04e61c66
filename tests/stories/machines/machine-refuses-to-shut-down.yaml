# The PC answers the request to shut down with 403. The owner is told why at once.
home: reference
hosts: [{ name: host2, state: off }]
machines: [{ name: studio, state: off, mac: "a8:a1:59:00:00:09", refuses_shutdown: true }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
    studio: { tier: high, mac: "a8:a1:59:00:00:09" }
begins: Mon 09:50
events:
  - { at: "Mon 10:00", up: studio, for: 2h, by: anna }
  - { at: "Mon 10:20", down: studio, by: anna }
ends: Mon 10:25
expect:
  - { at: "Mon 10:21", on: [studio], told: [studio] }
