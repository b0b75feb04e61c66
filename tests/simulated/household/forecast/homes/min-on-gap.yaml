# When the `min_on` of host2 ends, its next window is too near for a sleep.
home: stock
hosts:
- {name: host1, votes: 3}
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
      min_on: 2h
      min_off: 90m
    host3:
      tier: high
      mac: a8:a1:59:00:00:03
      wake: {proven: true}
      watts: 90
  policies:
  - name: host2-0
    hosts: [host2]
    run:
    - {from: 10:00, to: 10:30}
  - name: host2-1
    hosts: [host2]
    run:
    - {from: 13:00, to: 15:00}
begins: Mon 03:00
ends: Wed 00:00
expect: []
