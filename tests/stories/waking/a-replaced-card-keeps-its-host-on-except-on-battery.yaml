# The network card of host2 is replaced, so no card has the MAC address of its policy.
# host2 stays on after its window. When the UPS runs on battery, it is powered off all the same.
home: reference
settings: { signals: { ups: online } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "08:00", for: 1h }, { from: "10:00", for: 1h }] }
    - { name: outage, hosts: [host2], rest_when: "ups == battery" }
begins: Mon 08:30
events:
  - { at: "Mon 10:30", change_mac: { host: host2, mac: "a8:a1:59:00:00:22" } }
  - { at: "Mon 12:00", signal: { ups: battery } }
ends: Mon 12:20
expect:
  - { from: "Mon 10:05", until: "Mon 12:00", on: [host2] }
  - { at: "Mon 11:30", told: [host2] }
  - { at: "Mon 12:15", off: [host2] }
