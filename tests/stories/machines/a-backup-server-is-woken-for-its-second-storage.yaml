# The policy wakes the backup server for one of its two storages. It is woken for the weekly job to the other one too.
home: single
machines: [{ name: backup, kind: pbs, state: off, mac: "a8:a1:59:00:00:07" }]
storages:
  - { name: daily, kind: pbs, content: backup, shared: true, served_by: backup }
  - { name: archive, kind: pbs, content: backup, shared: true, served_by: backup }
backups:
  - { id: nightly, schedule: "02:00", storage: daily, vmid: "100" }
  - { id: weekly, schedule: "sat 05:00", storage: archive, vmid: "100" }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    backup: { tier: medium, mac: "a8:a1:59:00:00:07", wake: { proven: true } }
  policies: [{ name: nightly, hosts: [backup], for_backups: { storage: daily, before: 10m } }]
begins: Fri 21:00
ends: Sat 07:00
expect:
  - { at: "Sat 04:00", off: [backup] }
  - { from: "Sat 04:30", backed_up: [100] }
