# The cheapest hours pass while the UPS is on battery. The owner gets a notice.
home: reference
hosts: [{ name: host2, state: off }]
settings: { signals: { price: 0.3, mains: online } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies:
    - { name: cheap, hosts: [host3], run: [{ from: "0 0 * * *", to: "0 6 * * *", for: 1h }], cheapest: price }
    - { name: ups, hosts: [host3], rest_when: "mains = battery" }
begins: Mon 23:00
events:
  - { at: "Mon 23:10", signal: { price: { "Tue 00:00": 0.3, "Tue 02:00": 0.1, "Tue 03:00": 0.3, "Tue 07:00": 0.3 } } }
  - { at: "Tue 01:30", signal: { mains: battery } }
  - { at: "Tue 03:10", signal: { mains: online } }
ends: Tue 04:00
expect:
  - { from: "Mon 23:00", until: "Tue 01:55", at_most: { notices: 0 }, of: [host3] }
  - { warned: [hours_lost], of: [host3] }
  - { at: "Tue 03:50", off: [host3], told: [host3] }
