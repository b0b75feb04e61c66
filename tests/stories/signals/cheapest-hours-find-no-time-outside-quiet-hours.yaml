# The whole window is quiet, so the host never runs. The warning names that, and not the prices.
home: reference
hosts: [{ name: host2, state: off }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", quiet: [{ from: "22:00", to: "07:00" }], wake: { proven: true } }
  policies:
    - { name: cheap, hosts: [host3], run: [{ from: "0 0 * * *", to: "0 6 * * *", for: 1h }], cheapest: price }
settings: { signals: { price: 0.3 } }
begins: Mon 21:00
events:
  - { at: "Mon 21:10", signal: { price: { "Tue 00:00": 0.3, "Tue 02:00": 0.1, "Tue 03:00": 0.3, "Tue 07:00": 0.3 } } }
ends: Tue 06:30
expect:
  - { off: [host3] }
  - { warned: [hours_lost], of: [host3] }
  - { at_most: { notices: 1 } }
