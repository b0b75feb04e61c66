# The outage overrides leases, so a test wake is refused as well.
home: reference
hosts: [{ name: host2, state: off }]
settings: { signals: { mains: online } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: ups, hosts: [host3], rest_when: { is: "mains = battery", for: 10m, over_leases: true } }]
begins: Wed 13:30
events:
  - { at: "Wed 14:00", signal: { mains: battery } }
  - { at: "Wed 14:15", test-wake: host3 }
ends: Wed 14:30
expect:
  - { from: "Wed 13:50", off: [host3] }
