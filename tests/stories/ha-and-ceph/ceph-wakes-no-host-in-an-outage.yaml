# Ceph stalls while the home runs on battery. spot warns, and wakes host3 when the mains are back.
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
    - { name: ups, hosts: [host3], rest_when: "mains = battery" }
settings: { signals: { mains: online } }
begins: Mon 21:00
events:
  - { at: "Mon 22:50", signal: { mains: battery } }
  - { at: "Mon 23:00", osd_fails: host2 }
  - { at: "Mon 23:30", signal: { mains: online } }
ends: Tue 00:00
expect:
  - { from: "Mon 22:10", until: "Mon 23:29", off: [host3] }
  - { from: "Mon 23:00", until: "Mon 23:29", warned: [ceph_trouble], of: [host3] }
  - { at: "Mon 23:55", on: [host3] }
