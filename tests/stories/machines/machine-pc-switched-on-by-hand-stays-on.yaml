# Nothing tells whether somebody sits at the PC. What spot woke goes off with its lease; what a person switched on stays on until they say so.
home: reference
hosts: [{ name: host2, state: off }]
machines: [{ name: studio, state: off, mac: "a8:a1:59:00:00:09" }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
    studio: { tier: high, mac: "a8:a1:59:00:00:09", lease: 1h }
begins: Mon 09:00
events:
  - { at: "Mon 09:30", up: studio, for: 1h, by: anna }
  - { at: "Mon 12:00", press: studio }
  - { at: "Mon 18:00", down: studio, by: anna }
  - { at: "Mon 19:00", press: studio }
ends: Mon 22:00
expect:
  - { from: "Mon 09:35", until: "Mon 10:29", on: [studio] }
  - { from: "Mon 10:35", until: "Mon 11:59", off: [studio] }
  - { from: "Mon 12:05", until: "Mon 17:59", on: [studio] }
  - { at: "Mon 15:00", told: [studio] }
  - { at: "Mon 18:15", off: [studio] }
  - { from: "Mon 19:05", on: [studio] }
