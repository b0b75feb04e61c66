# host2 has no start left when the second window of host3 closes.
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
      starts_a_day: 1
    host3:
      tier: high
      mac: a8:a1:59:00:00:03
      wake: {proven: true}
      watts: 90
  policies:
  - name: host3-0
    hosts: [host3]
    run:
    - {from: 08:00, to: 12:00}
  - name: host3-1
    hosts: [host3]
    run:
    - {from: 17:00, to: 21:00}
begins: Mon 03:00
ends: Wed 00:00
expect: []
