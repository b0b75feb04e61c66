# host2 joins the cluster just after the backup job has begun, so PVE silently leaves its guest out. The owner is warned.
home: reference
hosts: [{ name: host2, state: off }]
guests: [{ vmid: 122, kind: vm, name: cloud, host: host2, state: stopped, disks: [{ storage: nas }] }]
backups: [{ id: night, schedule: "3:00", storage: nas, vmid: "100,122" }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", boot_within: 30m, wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: backups, hosts: [host2], for_backups: { storage: nas, before: 10m } }]
begins: Tue 02:00
events:
  - { at: "Tue 02:10", boot_slow: { host: host2, by: 890s } }
ends: Tue 03:50
expect:
  - { from: "Tue 03:00", warned: [backup_lost], of: [host2] }
  - { not_over: [host2] }
