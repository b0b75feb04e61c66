# The only host falls silent while the UPS is on battery, and the machine of spot runs on. That is an outage, so the host
# is woken when the mains are back.
home: single
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: medium, mac: "a8:a1:59:00:00:01", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies:
    - { name: day, hosts: [host1], run: [{ from: "07:00", to: "22:00" }], rest_when: { is: "mains = battery", for: 1h } }
settings: { signals: { mains: online } }
begins: Mon 10:00
events:
  - { at: "Mon 11:00", signal: { mains: battery } }
  - { at: "Mon 11:05", cut: host1 }
  - { at: "Mon 11:20", mains_back: host1 }
  - { at: "Mon 11:30", signal: { mains: online } }
ends: Mon 11:50
expect:
  - { from: "Mon 11:06", until: "Mon 11:29", off: [host1] }
  - { from: "Mon 11:40", on: [host1], running: [100, 101] }
