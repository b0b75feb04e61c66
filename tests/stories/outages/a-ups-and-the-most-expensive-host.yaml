# The mains fail in the afternoon, and a UPS carries the home. host3, the most expensive, goes off at once, and host2
# when
# the battery is half empty. host1 stays. A quarter of an hour after the mains are back both are on again.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests:
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2, host3], run: [{ from: "0 8 * * Mon-Fri", for: 12h }] }
    - { name: battery, hosts: [host3], rest_when: "mains = battery" }
    - { name: half-empty, hosts: [host2], rest_when: "charge < 50" }
settings: { signals: { mains: online, charge: 100 } }
begins: Mon 07:30
events:
  - { at: "Mon 14:00", signal: { mains: battery, charge: 95 } }
  - { at: "Mon 14:30", signal: { charge: 49 } }
  - { at: "Mon 15:00", signal: { mains: online, charge: 55 } }
ends: Mon 17:00
expect:
  - { from: "Mon 08:15", until: "Mon 13:59", on: [host2, host3] }
  - { from: "Mon 14:10", until: "Mon 14:59", off: [host3] }
  - { from: "Mon 14:10", until: "Mon 14:29", on: [host1, host2] }
  - { from: "Mon 14:40", until: "Mon 14:59", on: [host1], off: [host2, host3] }
  - { from: "Mon 15:30", on: [host1, host2, host3] }
