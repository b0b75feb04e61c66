# Two jobs begin together on host2, and one fails. The owner has accepted that, and the other job is not blamed for it.
home: reference
hosts: [{ name: host2, state: off }]
guests: [{ vmid: 201, kind: vm, host: host2, state: stopped, disks: [{ storage: nas }] }]
storages: [{ name: pbs, kind: pbs, content: backup, shared: true }]
backups:
  - { id: nightly, schedule: "02:00", storage: nas, vmid: "201", lasts: 5m }
  - { id: away, schedule: "02:00", storage: pbs, vmid: "201" }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: backups, hosts: [host2], for_backups: { storage: nas } }, { name: away, hosts: [host2], for_backups: { storage: pbs } }]
  accept: [{ problem: backup_lost, of: away }]
begins: Tue 01:00
events: [{ at: "Tue 01:10", storage: { storage: pbs, active: false } }]
ends: Tue 02:30
expect:
  - { backed_up: [201], at_most: { notices: 0 } }
