# The owner has shut host3 down, and may be working on it. When Ceph stalls a day later, spot only warns.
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
begins: Mon 21:00
events:
  - { at: "Mon 21:15", press: host3 }
  - { at: "Tue 23:00", osd_fails: host2 }
ends: Tue 23:40
expect:
  - { from: "Mon 21:25", until: "Tue 23:40", off: [host3] }
  - { warned: [ceph_trouble], of: [host3] }
