# Ceph stalls while host3 is off and frozen. The owner is warned, and host3 is woken only after `spot unfreeze`.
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
  - { at: "Mon 22:30", freeze: host3 }
  - { at: "Mon 23:00", osd_fails: host2 }
  - { at: "Mon 23:30", unfreeze: host3 }
ends: Mon 23:40
expect:
  - { from: "Mon 22:10", until: "Mon 23:29", off: [host3] }
  - { from: "Mon 23:00", until: "Mon 23:29", warned: [ceph_trouble], of: [host3] }
  - { at: "Mon 23:35", on: [host3] }
