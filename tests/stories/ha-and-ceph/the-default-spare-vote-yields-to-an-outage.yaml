# On battery, host3 goes off although HA then has no spare vote. It returns with the mains.
home: equals
guests: [{ vmid: 101, ha: started }]
settings: { signals: { mains: online } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", lease: 10m }
  policies:
    - { name: outage, hosts: [host3], rest_when: "mains = battery" }
begins: Mon 08:00
events:
  - { at: "Mon 09:00", signal: { mains: battery } }
  - { at: "Mon 10:00", signal: { mains: online } }
ends: Mon 11:00
expect:
  - { on: [host1, host2] }
  - { from: "Mon 09:20", until: "Mon 10:00", off: [host3] }
  - { from: "Mon 10:45", on: [host3] }
