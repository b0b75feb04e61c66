# host2 carries a metadata server of Ceph and no disk. It stays on while Ceph needs that server, and then sleeps.
home: reference
hosts: [{ name: host1, ceph: [mon, mgr, "0"] }, { name: host2, state: on, ceph: [mds] }]
guests:
  - { vmid: 201, kind: vm, name: wiki, host: host1, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { any: true }, pinned: true }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "08:00", for: 10h }] }
begins: Mon 17:00
events:
  - { at: "Mon 17:30", ceph_needed: true }
  - { at: "Mon 19:00", ceph_needed: false }
ends: Mon 20:30
expect:
  - { until: "Mon 19:00", on: [host2] }
  - { at: "Mon 18:45", told: [host2] }
  - { at: "Mon 20:25", off: [host2] }
