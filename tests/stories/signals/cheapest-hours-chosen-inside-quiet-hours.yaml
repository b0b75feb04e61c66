# The cheapest two hours in which the host may be woken are taken: 05:00 to 07:00.
home: reference
hosts: [{ name: host2, state: off }]
settings: { signals: { price: 0.3 } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, quiet: [{ from: "0 23 * * *", to: "0 5 * * *" }] }
  policies: [{ name: cheap, hosts: [host3], run: [{ from: "0 20 * * *", to: "0 8 * * *", for: 2h }], cheapest: price }]
begins: Mon 12:00
events:
  - { at: "Mon 13:00", signal: { price: { "Mon 13:00": 0.35, "Tue 02:00": 0.1, "Tue 04:00": 0.2, "Tue 05:00": 0.15, "Tue 07:00": 0.35, "Tue 09:00": 0.35 } } }
ends: Tue 09:00
expect:
  - { at: "Tue 06:00", on: [host3] }
