# The UPS reports its battery once, and then cannot be read. That is no five minutes on battery.
home: reference
hosts: [{ name: host2, state: off }]
settings: { signals: { mains: online } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  policies:
    - { name: day, hosts: [host3], run: [{ from: "0 8 * * *", for: 10h }] }
    - { name: battery, hosts: [host3], rest_when: { is: "mains = battery", for: 5m } }
begins: Mon 07:30
events:
  - { at: "Mon 10:00", signal: { mains: battery } }
  - { at: "Mon 10:01", signal: { mains: null } }
ends: Mon 11:00
expect:
  - { from: "Mon 08:00", on: [host3] }
