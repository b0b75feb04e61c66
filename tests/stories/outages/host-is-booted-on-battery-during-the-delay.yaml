# `for: 10m` spares running hosts a short outage. A host that is off is not booted into the battery.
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
    - { name: day, hosts: [host3], run: [{ from: "0 8 * * *", for: 10h }] }
    - { name: ups, hosts: [host3], rest_when: { is: "mains = battery", for: 10m } }
begins: Mon 07:00
events: [{ at: "Mon 07:52", signal: { mains: battery } }]
ends: Mon 08:30
expect:
  - { from: "Mon 07:00", off: [host3] }
