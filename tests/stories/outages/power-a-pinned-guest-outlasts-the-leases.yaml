# `over_leases` stops no pinned guest: it keeps host2 on through the outage, and the owner is told.
home: reference
guests:
  - { vmid: 421, kind: vm, name: recorder, host: host2, memory_mib: 2048, disks: [{ storage: nas }] }
settings: { signals: { mains: online } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests:
    - { match: { vmid: [421] }, pinned: true }
  policies:
    - { name: battery, hosts: [host2], rest_when: { is: "mains = battery", for: 30m, over_leases: true } }
begins: Mon 09:00
events:
  - { at: "Mon 10:00", signal: { mains: battery } }
ends: Mon 11:00
expect:
  - { from: "Mon 09:00", running: { 421: host2 } }
  - { at: "Mon 10:35", told: [421] }
  - { warned: [outage_held], of: [host2] }
