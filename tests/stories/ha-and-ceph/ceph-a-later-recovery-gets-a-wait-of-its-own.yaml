# A recovery delays the sleep of host3, and ends while a request keeps the host on. Days later, in the same boot, another
# recovery delays the sleep again.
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
begins: Mon 17:00
events:
  - { at: "Mon 21:10", ceph_recovers: true }
  - { at: "Mon 23:00", up: host3, until: "Fri 12:00" }
  - { at: "Tue 01:00", ceph_recovers: false }
  - { at: "Fri 11:00", ceph_recovers: true }
  - { at: "Fri 15:00", ceph_recovers: false }
ends: Fri 16:00
expect:
  - { at: "Mon 22:30", shown: [ceph_recovery], of: [host3] }
  - { from: "Mon 17:30", until: "Fri 15:00", on: [host3] }
  - { at: "Fri 15:45", off: [host3] }
