# The CRUSH map cannot be read, so it is unknown whether both OSDs of host3 may stop together.
home: reference
hosts:
  - { name: host1, ceph: [mon, mgr, "0", "1"] }
  - { name: host2, ceph: [mon, "2", "3"] }
  - { name: host3, ceph: [mon, mgr, "4", "5"], noout: true }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: low }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  policies:
    - { name: evening, hosts: [host3], run: [{ from: "Mon 17:00", for: 5h }] }
begins: Mon 21:00
events:
  - { at: "Mon 21:00", answers: { path: /ceph/crush, times: 1000, how: { status: 500 } } }
ends: Mon 23:00
expect:
  - { from: "Mon 21:10", until: "Mon 23:00", on: [host3] }
  - { at: "Mon 22:30", shown: [ceph], of: [host3] }
