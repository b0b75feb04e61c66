# A lease that was booked earlier begins five minutes into an outage. Its host is woken when the mains are back.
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
  - { at: "Wed 13:40", up: host3, from: "Wed 14:05", for: 2h }
  - { at: "Wed 14:00", signal: { mains: battery } }
  - { at: "Wed 14:09", signal: { mains: online } }
ends: Wed 14:40
expect:
  - { from: "Wed 13:50", until: "Wed 14:08", off: [host3] }
  - { from: "Wed 14:30", on: [host3] }
