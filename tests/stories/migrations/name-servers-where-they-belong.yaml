# Two name servers prefer host1, then host2, and never run together (`apart`). One runs on each: there is nothing to tell.
home: reference
guests:
  - { vmid: 211, kind: vm, name: ns1, host: host1, tags: [dns], disks: [{ storage: nas }] }
  - { vmid: 212, kind: vm, name: ns2, host: host2, tags: [dns], disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests:
    - { match: { tag: dns }, prefer: [host1, host2], apart: dns }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events: []
ends: Mon 17:30
expect:
  - { running: { 211: host1, 212: host2 } }
  - { at_most: { notices: 0, moves: 0 }, of: [211, 212] }
