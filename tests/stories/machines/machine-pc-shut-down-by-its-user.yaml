# The PC falls silent for a moment, which ends nothing. Then its user shuts it down within its window, and it stays off until the next one.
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
  policies:
    - { name: work, hosts: [studio], run: [{ from: "0 8 * * *", for: 10h }] }
begins: Mon 07:00
events:
  - { at: "Mon 10:00", api_down: { host: studio, for: 20s } }
  - { at: "Mon 15:00", press: studio }
ends: Tue 09:00
expect:
  - { from: "Mon 08:00", until: "Mon 14:59", on: [studio] }
  - { from: "Mon 15:05", until: "Tue 07:45", off: [studio] }
  - { at: "Tue 08:00", on: [studio] }
  - { at_most: { notices: 0 }, of: [studio] }
