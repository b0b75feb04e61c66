# A recovery that never ends keeps host3 on as long as a resilver would.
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
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies:
    - { name: evening, hosts: [host3], run: [{ from: "Mon 17:00", for: 5h }] }
begins: Mon 21:00
events:
  - { at: "Mon 21:10", ceph_recovers: true }
ends: Thu 22:30
expect:
  - { from: "Mon 21:10", until: "Thu 21:00", on: [host3] }
  - { at: "Thu 22:20", off: [host3] }
