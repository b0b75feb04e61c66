# spot leaves a machine on that a person switched on. So it announces no power-off, and sends no warning, day after day.
home: reference
hosts: [{ name: host2, state: off }]
machines: [{ name: studio, state: off, mac: "a8:a1:59:00:00:0a" }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
    studio: { tier: medium, mac: "a8:a1:59:00:00:0a", lease: 2h }
begins: Fri 09:00
events:
  - { at: "Fri 10:00", press: studio }
  - { at: "Fri 20:00", press: studio }
  - { at: "Sat 10:00", press: studio }
  - { at: "Sat 20:00", press: studio }
  - { at: "Sun 10:00", press: studio }
  - { at: "Sun 20:00", press: studio }
ends: Sun 21:00
expect:
  - { from: "Fri 10:05", until: "Fri 19:59", on: [studio] }
  - { at_most: { notices: 0 } }
