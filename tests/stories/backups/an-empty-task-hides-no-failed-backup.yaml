# Job a (all but 201) and job b (201) are due together. PVE starts an empty task for a on host2, which succeeds.
# The failure of job b is reported.
home: reference
hosts: [{ name: host2, state: off }]
guests: [{ vmid: 201, kind: vm, host: host2, state: stopped, disks: [{ storage: nas }] }]
storages: [{ name: pbs, kind: pbs, content: backup, shared: true }]
backups:
  - { id: a, schedule: "02:00", storage: nas, all: 1, exclude: "201", lasts: 5m }
  - { id: b, schedule: "02:00", storage: pbs, vmid: "201" }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
  policies: [{ name: away, hosts: [host2], for_backups: { storage: pbs } }]
begins: Tue 01:00
events:
  - { at: "Tue 01:10", storage: { storage: pbs, active: false } }
ends: Tue 04:00
expect: [{ warned: [backup_lost] }]
