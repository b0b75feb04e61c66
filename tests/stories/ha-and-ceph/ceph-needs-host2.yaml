# host2 carries a monitor and a disk of Ceph. When its window closes Ceph says that it needs them, and host2 stays on.
# At eight Ceph could spare them, but would copy everything elsewhere. Its owner is told which flag prevents that.
# He sets `noout` at nine, and host2 sleeps.
home: reference
hosts:
  - { name: host1, ceph: [mon, "0"] }
  - { name: host2, ceph: [mon, "1"] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events:
  - { at: "Mon 17:30", ceph_needed: true }
  - { at: "Mon 20:00", ceph_needed: false }
  - { at: "Mon 21:00", noout: true }
ends: Mon 23:30
expect:
  - { from: "Mon 08:15", until: "Mon 20:59", on: [host2] }
  - { at: "Mon 19:00", shown: [ceph], of: [host2] }
  - { at: "Mon 20:45", shown: [ceph], of: [host2] }
  - { at: "Mon 22:30", off: [host2] }
