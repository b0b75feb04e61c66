# Its verification was due at midnight, while it slept. It begins after the wake for the backup, and the server stays on until it has ended.
home: reference
hosts: [{ name: host2, state: off }]
machines:
  - { name: backup, kind: pbs, state: off, mac: "a8:a1:59:00:00:07", boot_seconds: 40, jobs: [{ id: verificationjob, schedule: daily, lasts: 90m }] }
storages: [{ name: pbs, kind: pbs, content: backup, shared: true, served_by: backup }]
backups: [{ id: nightly, schedule: "02:00", storage: pbs, vmid: "100", lasts: 10m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
    backup: { tier: medium, mac: "a8:a1:59:00:00:07" }
  policies:
    - { name: nightly, hosts: [backup], for_backups: { storage: pbs, before: 10m } }
begins: Mon 23:00
events:
  - { at: "Tue 02:30", down: backup }
ends: Tue 04:00
expect:
  - { at: "Tue 01:30", off: [backup] }
  - { from: "Tue 01:58", until: "Tue 03:15", on: [backup] }
  - { at: "Tue 03:25", off: [backup] }
