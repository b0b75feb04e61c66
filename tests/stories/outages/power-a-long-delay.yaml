# The policy waits half an hour, longer than a signal's earlier values are kept otherwise.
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
    - { name: battery, hosts: [host3], rest_when: { is: "mains = battery", for: 30m } }
begins: Mon 07:30
events:
  - { at: "Mon 10:00", signal: { mains: battery } }
ends: Mon 11:00
expect:
  - { from: "Mon 08:00", until: "Mon 10:29", on: [host3] }
  - { from: "Mon 10:35", off: [host3] }
