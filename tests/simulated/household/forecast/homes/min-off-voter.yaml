# The `min_off` of host2 delays its wake for the vote.
home: stock
hosts:
- {name: host1, votes: 1}
guests:
- {vmid: 103, host: host1}
policy:
  timezone: UTC
  hosts:
    host1: {tier: low}
    host2:
      tier: medium
      mac: a8:a1:59:00:00:02
      wake: {proven: true}
      watts: 40
      min_off: 4h
    host3:
      tier: high
      mac: a8:a1:59:00:00:03
      wake: {proven: true}
      watts: 90
  policies:
  - name: host3-0
    hosts: [host3]
    run:
    - {from: 10:00, to: 13:00}
begins: Mon 03:00
ends: Wed 00:00
expect: []
