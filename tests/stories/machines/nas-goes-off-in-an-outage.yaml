# The NAS has been on since before spot started. On battery it is shut down, whoever uses it.
home: reference
hosts: [{ name: host2, state: off }]
machines: [{ name: filer, mac: "a8:a1:59:00:00:08" }]
settings: { signals: { mains: online } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
    filer: { tier: medium, mac: "a8:a1:59:00:00:08" }
  policies:
    - { name: always, hosts: [filer], run: [{ from: "0 0 * * *", for: 24h }] }
    - { name: battery, hosts: [filer], rest_when: { is: "mains = battery", for: 2m, over_leases: true } }
begins: Mon 07:30
events:
  - { at: "Mon 15:00", signal: { mains: battery } }
  - { at: "Mon 16:00", signal: { mains: online } }
ends: Mon 17:00
expect:
  - { at: "Mon 15:15", off: [filer] }
  - { at: "Mon 16:30", on: [filer] }
