# host2 boots too late for its job. The problem is over when the owner has repeated the backup.
home: reference
hosts: [{ name: host2, state: off }]
guests: [{ vmid: 201, kind: vm, host: host2, state: stopped, disks: [{ storage: nas }] }]
backups: [{ id: nightly, schedule: "02:00", storage: nas, vmid: "201", lasts: 5m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: backups, hosts: [host2], for_backups: { storage: nas } }, { name: day, hosts: [host2], run: [{ from: "03:00", for: 2h }] }]
begins: Tue 01:00
events:
  - { at: "Tue 01:10", boot_slow: { host: host2, by: 490s } }
  - { at: "Tue 03:10", backup: { host: host2, guests: [201], for: 5m } }
ends: Tue 03:40
expect:
  - { until: "Tue 03:14", warned: [backup_lost], of: [host2], not_over: [host2] }
  - { from: "Tue 03:15", over: [host2] }
