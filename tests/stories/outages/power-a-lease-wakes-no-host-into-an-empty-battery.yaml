# Anna's lease keeps host2 on during an outage, until its own UPS client shuts it down. It is not woken into the empty
# battery, but when the mains are back.
home: reference
hosts: [{ name: host2, state: off }]
settings: { signals: { mains: online } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  policies:
    - { name: battery, hosts: [host2, host3], rest_when: "mains = battery" }
begins: Mon 07:30
events:
  - { at: "Mon 09:00", up: host2, until: "Mon 15:00", by: anna }
  - { at: "Mon 10:00", signal: { mains: battery } }
  - { at: "Mon 10:20", press: host2 }
  - { at: "Mon 11:00", signal: { mains: online } }
ends: Mon 13:00
expect:
  - { from: "Mon 09:05", until: "Mon 10:19", on: [host2] }
  - { from: "Mon 10:22", until: "Mon 10:59", off: [host2] }
  - { from: "Mon 11:25", on: [host2] }
