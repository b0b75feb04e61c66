# The recipe of machines.md for a backup server that is installed on a PVE host. After the job it verifies for 40 minutes.
home: reference
settings: { signals: { pbs_tasks: 0 } }
hosts: [{ name: host2, state: off }]
storages: [{ name: pbs, kind: pbs, shared: true, content: backup, served_by: host2 }]
backups:
  - { id: nightly, schedule: "21:00", storage: pbs, vmid: "100", lasts: 20m }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, serves: [{ storage: pbs, busy_when: backups }] }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies:
    - { name: backups, hosts: [host2], for_backups: { storage: pbs, before: 5m } }
    - { name: pbs-tasks, hosts: [host2], when: "pbs_tasks > 0" }
begins: Mon 12:00
events:
  - { at: "Mon 21:01", signal: { pbs_tasks: 1 } }
  - { at: "Mon 22:00", signal: { pbs_tasks: 0 } }
ends: Tue 00:00
expect:
  - { from: "Mon 21:00", until: "Mon 22:00", on: [host2] }
  - { from: "Mon 21:00", until: "Mon 22:00", backed_up: [100] }
  - { from: "Mon 22:45", off: [host2] }
