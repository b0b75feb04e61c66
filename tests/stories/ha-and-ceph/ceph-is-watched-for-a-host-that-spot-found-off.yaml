# host3 was off before spot started. The RBD storage tells spot to look for Ceph.
home: reference
hosts:
  - { name: host1, ceph: [mon, mgr, "0", "1"] }
  - { name: host2, ceph: [mon, "2", "3"] }
  - { name: host3, ceph: [mon, mgr, "4", "5"], noout: true }
storages: [{ name: rbd, kind: rbd, shared: true }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: low }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies:
    - { name: evening, hosts: [host3], run: [{ from: "Mon 17:00", for: 5h }] }
begins: Mon 22:30
events:
  - { at: "Mon 23:00", osd_fails: host2 }
ends: Mon 23:20
expect:
  - { from: "Mon 22:35", until: "Mon 23:01", off: [host3] }
  - { at: "Mon 23:08", on: [host3] }
  - { warned: [ceph_trouble], of: [host3] }
