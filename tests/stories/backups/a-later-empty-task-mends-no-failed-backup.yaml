# Job b fails on host2. An hour later PVE starts an empty task there for job a, which is no repetition of job b.
home: reference
hosts: [{ name: host2, state: off }]
guests: [{ vmid: 201, kind: vm, host: host2, state: stopped, disks: [{ storage: nas }] }]
storages: [{ name: pbs, kind: pbs, content: backup, shared: true }]
backups:
  - { id: a, schedule: "03:00", storage: nas, all: 1, exclude: "201", lasts: 5m }
  - { id: b, schedule: "02:00", storage: pbs, vmid: "201,299" }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
  policies: [{ name: away, hosts: [host2], run: [{ from: "01:30", for: 3h }] }]
begins: Tue 01:00
events:
  - { at: "Tue 01:10", storage: { storage: pbs, active: false } }
ends: Tue 04:00
expect: [{ warned: [backup_lost] }, { not_over: [host2] }]
