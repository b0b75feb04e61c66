# PVE repeats the missed run when host2 boots. Only the repetition that fails is reported.
home: reference
hosts: [{ name: host2, state: off }]
guests: [{ vmid: 201, kind: vm, host: host2, state: stopped, disks: [{ storage: nas }] }]
storages: [{ name: pbs, kind: pbs, content: backup, shared: true }]
backups: [{ id: nightly, schedule: "02:00", storage: pbs, vmid: "201", repeat-missed: 1, lasts: 5m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: day, hosts: [host2], run: [{ from: "04:00", for: 1h }] }]
begins: Tue 01:00
events: [{ at: "Wed 01:00", storage: { storage: pbs, active: false } }]
ends: Wed 04:20
expect:
  - { until: "Wed 03:50", backed_up: [201], at_most: { notices: 0 } }
  - { from: "Wed 03:50", warned: [backup_lost], of: [host2] }
