# host2 has the backup storage, and boots so slowly that the job begins without it. The owner is warned when it fails.
home: reference
hosts: [{ name: host2, state: off }]
storages: [{ name: pbs, kind: pbs, content: backup, shared: true, served_by: host2 }]
backups: [{ id: night, schedule: "3:00", storage: pbs, vmid: "100" }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", boot_within: 30m, serves: [{ storage: pbs, busy_when: backups }], wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: backups, hosts: [host2], for_backups: { storage: pbs, before: 10m } }]
begins: Tue 02:00
events:
  - { at: "Tue 02:10", boot_slow: { host: host2, by: 890s } }
ends: Tue 03:50
expect:
  - { from: "Tue 03:00", warned: [backup_lost], of: [host2] }
  - { not_over: [host2] }
