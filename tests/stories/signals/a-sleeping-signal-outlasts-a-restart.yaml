# The source of the signal runs on host2. That it is silent while host2 sleeps is no fault, also after a restart of spot.
home: reference
hosts: [{ name: host2, state: off }]
settings: { signals: { encodes: 0 } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies:
    - { name: mornings, hosts: [host2], run: [{ from: "09:00", for: 2h }] }
    - { name: encodes, hosts: [host2], when: "encodes > 0" }
begins: Wed 08:30
events:
  - { at: "Wed 11:00:20", signal: { encodes: null } }
  - { at: "Wed 15:00", service_down: 1m }
  - { at: "Wed 16:00", service_down: 1h }
ends: Wed 18:00
expect:
  - { from: "Wed 11:05", until: "Wed 14:59", off: [host2], at_most: { notices: 0 } }
  - { from: "Wed 15:00", off: [host2], at_most: { notices: 0 } }
