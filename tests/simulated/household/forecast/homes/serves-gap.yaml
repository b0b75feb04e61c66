# host3 mounts a storage of host2, which does not wake host2.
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
      min_off: 2h
      serves:
      - {storage: nas, busy_when: guests}
    host3:
      tier: high
      mac: a8:a1:59:00:00:03
      wake: {proven: true}
      watts: 90
  policies:
  - name: host3-0
    hosts: [host3]
    run:
    - {from: 10:00, to: 12:00}
  - name: host3-1
    hosts: [host3]
    run:
    - {from: 13:00, to: 15:00}
begins: Mon 03:00
ends: Wed 00:00
expect: []
storages:
- name: nas
  shared: true
  kind: nfs
  served_by: host2
  hosts: [host2, host3]
