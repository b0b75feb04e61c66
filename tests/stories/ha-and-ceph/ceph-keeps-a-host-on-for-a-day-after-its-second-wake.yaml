# A disk of host2 fails twice in a night. The first wake of host3 lasts for half an hour, and the second for a day.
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
  - { at: "Mon 23:00", osd_fails: host2 }
  - { at: "Mon 23:15", osd_works: host2 }
  - { at: "Tue 02:00", osd_fails: host2 }
  - { at: "Tue 02:15", osd_works: host2 }
  - { at: "Tue 09:00", service_down: 1h }
ends: Wed 02:30
expect:
  - { from: "Mon 23:08", until: "Mon 23:33", on: [host3] }
  - { from: "Mon 23:55", until: "Tue 02:00", off: [host3] }
  - { from: "Tue 02:08", until: "Wed 02:00", on: [host3] }
  - { at: "Wed 02:20", off: [host3] }
