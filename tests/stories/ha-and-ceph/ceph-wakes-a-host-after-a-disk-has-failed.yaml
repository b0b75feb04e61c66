# host3 sleeps with a `noout` of its own. A disk of host2 fails, and Ceph stops writing until host3 is back.
# After half an hour the usual check keeps host3 on, until the disk is replaced.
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
  - { at: "Tue 01:00", osd_works: host2 }
ends: Tue 01:30
expect:
  - { from: "Mon 22:10", until: "Mon 23:01", off: [host3] }
  - { from: "Mon 23:08", until: "Tue 01:00", on: [host3] }
  - { warned: [ceph_trouble], of: [host3] }
  - { at: "Tue 00:30", shown: [ceph], of: [host3] }
  - { at: "Tue 01:20", off: [host3] }
