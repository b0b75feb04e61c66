# host2 loses its power while host3 is off by `spot down`. host3 is on until half an hour after host2 is back.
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
  - { at: "Mon 21:30", down: host3, for: 8h }
  - { at: "Mon 23:00", cut: host2 }
  - { at: "Tue 01:00", mains_back: host2 }
  - { at: "Tue 01:01", switch_on: host2 }
ends: Tue 01:50
expect:
  - { from: "Mon 21:40", until: "Mon 23:01", off: [host3] }
  - { from: "Mon 23:05", until: "Tue 01:30", on: [host3] }
  - { warned: [ceph_trouble], of: [host3] }
  - { at: "Tue 01:45", off: [host3] }
