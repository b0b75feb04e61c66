# The tariff cannot be read. The hours begin with the window, and the owner is told. Prices that arrive then move nothing.
home: reference
hosts: [{ name: host2, state: off }]
settings: { signals: { price: null } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  policies:
    - { name: training, hosts: [host3], run: [{ from: "0 22 * * *", to: "0 7 * * *", for: 4h }], cheapest: price }
begins: Mon 18:00
events:
  - { at: "Mon 23:00", signal: { price: { "Mon 22:00": 0.30, "Tue 03:00": 0.10 } } }
ends: Tue 08:00
expect:
  - { at: "Mon 21:00", off: [host3], told: [host3] }
  - { from: "Mon 22:00", until: "Tue 01:59", on: [host3] }
  - { from: "Tue 02:10", off: [host3] }
