# Short timeouts, as in a failover of the manager, wake nobody. Lasting ones do, even across a restart of spot.
# This story needs the close pace.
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
  - { at: "Mon 22:20", ceph_times_out: true }
  - { at: "Mon 22:22", ceph_times_out: false }
  - { at: "Mon 23:00", ceph_times_out: true }
  - { at: "Mon 23:02", service_down: 30s }
  - { at: "Mon 23:10", ceph_times_out: false }
ends: Mon 23:55
expect:
  - { from: "Mon 22:10", until: "Mon 23:03", off: [host3] }
  - { from: "Mon 22:10", until: "Mon 23:02", at_most: { notices: 0 } }
  - { from: "Mon 23:07", until: "Mon 23:39", on: [host3] }
  - { warned: [ceph_trouble], of: [host3] }
  - { at: "Mon 23:50", off: [host3] }
