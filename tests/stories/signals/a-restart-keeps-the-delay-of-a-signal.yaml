# host2 rests after 30 minutes on battery, and returns when the mains have been back for 15. spot is restarted within
# each of these times, and neither begins anew.
home: reference
hosts: [{ name: host2, state: on }, { name: host3, state: off }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "05:00", to: "23:00" }], rest_when: { is: "mains = battery", for: 30m } }
settings: { signals: { mains: online } }
begins: Mon 09:30
events:
  - { at: "Mon 10:00", signal: { mains: battery } }
  - { at: "Mon 10:25", service_down: 5s }
  - { at: "Mon 11:00", signal: { mains: online } }
  - { at: "Mon 11:12", service_down: 5s }
ends: Mon 11:30
expect:
  - { until: "Mon 10:29", on: [host2] }
  - { from: "Mon 10:36", until: "Mon 11:14", off: [host2] }
  - { from: "Mon 11:20", on: [host2] }
