# The mains fail while host3 is off for its test wake. It is not woken on battery.
home: reference
hosts: [{ name: host2, state: off }]
settings: { signals: { mains: online } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies:
    - { name: day, hosts: [host3], run: [{ from: "13:00", to: "20:00" }] }
    - { name: ups, hosts: [host3], rest_when: { is: "mains = battery", for: 10s, over_leases: true } }
begins: Wed 13:30
events:
  - { at: "Wed 14:00", test-wake: host3 }
  - { at: "Wed 14:01", signal: { mains: battery } }
ends: Wed 14:30
expect:
  - { from: "Wed 14:01:15", off: [host3] }
