# The only host sleeps when the power fails at night, and its firmware starts it afterwards. The machine of spot runs on,
# but its UPS shows the outage. So that start is no power button: no guest is started, and the host sleeps again.
home: single
hosts: [{ name: host1, starts_with_power: true }]
guests: [{ vmid: 100, onboot: false }, { vmid: 101, onboot: false }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: medium, mac: "a8:a1:59:00:00:01", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies:
    - { name: day, hosts: [host1], run: [{ from: "07:00", to: "22:00" }], rest_when: { is: "mains = battery", for: 1h } }
settings: { signals: { mains: online } }
begins: Mon 17:30
events:
  - { at: "Tue 00:50", cut: host1 }
  - { at: "Tue 00:50", signal: { mains: battery } }
  - { at: "Tue 01:00", mains_back: host1 }
  - { at: "Tue 01:00", signal: { mains: online } }
ends: Tue 02:00
expect:
  - { at: "Tue 01:05", on: [host1] }
  - { from: "Mon 22:10", stopped: [100, 101] }
  - { from: "Tue 01:40", off: [host1] }
