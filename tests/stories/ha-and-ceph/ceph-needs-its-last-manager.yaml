# host2 carries the only manager of Ceph and no disk, so it stays on when its window closes.
home: reference
hosts: [{ name: host1, ceph: [mon, "0"] }, { name: host2, state: on, ceph: [mgr] }]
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
ends: Mon 19:00
expect:
  - { on: [host2] }
  - { at: "Mon 18:45", told: [host2] }
