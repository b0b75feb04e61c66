# At first the cheapest hours begin at ten; a later list moves them to two. Once they have begun, neither an even cheaper
# list nor a restart of `spot` moves them.
home: reference
hosts: [{ name: host2, state: off }]
settings: { signals: { price: { "Mon 12:00": 0.20, "Tue 02:00": 0.30 } } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  policies:
    - { name: training, hosts: [host3], run: [{ from: "0 22 * * *", to: "0 7 * * *", for: 4h }], cheapest: price }
begins: Mon 12:00
events:
  - { at: "Mon 14:00", signal: { price: { "Mon 12:00": 0.20, "Tue 02:00": 0.10, "Tue 06:00": 0.15 } } }
  - { at: "Tue 02:30", signal: { price: { "Tue 02:00": 0.90, "Tue 03:00": 0.01 } } }
  - { at: "Tue 02:40", service_down: 2m }
ends: Tue 08:00
expect:
  - { from: "Mon 12:00", until: "Tue 01:45", off: [host3] }
  - { from: "Tue 02:00", until: "Tue 05:59", on: [host3] }
  - { from: "Tue 06:10", off: [host3] }
