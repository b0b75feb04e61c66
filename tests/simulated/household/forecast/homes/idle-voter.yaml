# Idleness ends the window of host3, so host2 keeps the vote.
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
    host3:
      tier: high
      mac: a8:a1:59:00:00:03
      wake: {proven: true}
      watts: 90
      idle: {below: 5%, for: 30m}
  policies:
  - name: host3-0
    hosts: [host3]
    run:
    - {from: 10:00, to: 20:00}
begins: Mon 03:00
ends: Wed 00:00
expect: []
