# A job fails on both hosts. In the next run host1 finishes quickly, but no task begins on host2. That is no all-clear.
home: reference
storages: [{ name: pbs, kind: pbs, content: backup, shared: true }]
guests: [{ vmid: 201, kind: vm, host: host2, onboot: true, startup: { up: 600 }, disks: [{ storage: nas }] }]
backups: [{ id: twice, schedule: "2,3:00", storage: pbs, vmid: "100,201", lasts: 5s }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: night, hosts: [host2], run: [{ from: "01:00", for: 4h }] }]
begins: Tue 01:40
events:
  - { at: "Tue 01:55", storage: { storage: pbs, active: false } }
  - { at: "Tue 02:10", storage: { storage: pbs, active: true } }
  - { at: "Tue 02:53", reboot: host2 }
ends: Tue 03:20
expect:
  - { until: "Tue 02:10", warned: [backup_lost], of: [host1, host2] }
  - { from: "Tue 03:00", backed_up: [100], not_over: [host1, host2] }
