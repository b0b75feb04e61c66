# The pool's failure domain is `osd`, but host3 has only one OSD, and so at most one copy.
home: reference
hosts:
  - { name: host1, ceph: [mon, mgr, "0", "1"] }
  - { name: host2, ceph: [mon, "2", "3"] }
  - { name: host3, ceph: [mon, mgr, "4"], noout: true }
ceph_pool: { size: 3, min_size: 2, failure_domain: osd }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: low }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  policies:
    - { name: evening, hosts: [host3], run: [{ from: "Mon 17:00", for: 5h }] }
begins: Mon 21:00
ends: Mon 23:00
expect:
  - { from: "Mon 22:20", until: "Mon 23:00", off: [host3] }
