# `spot down` keeps the backup server off over its job. That is reported before and afterwards.
home: reference
hosts: [{ name: host2, state: off }]
machines: [{ name: backup, kind: pbs, state: off, mac: "a8:a1:59:00:00:07", boot_seconds: 40 }]
storages: [{ name: pbs, kind: pbs, content: backup, shared: true, served_by: backup }]
backups: [{ id: nightly, schedule: "02:00", storage: pbs, all: 1, lasts: 20m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
    backup: { tier: medium, mac: "a8:a1:59:00:00:07", wake: { proven: true } }
  policies: [{ name: nightly, hosts: [backup], for_backups: { storage: pbs, before: 10m } }]
begins: Mon 18:00
events: [{ at: "Mon 19:00", down: backup, for: 2d, by: owner, yes: true }]
ends: Tue 05:00
expect:
  - { at: "Tue 04:00", told: [backup] }
  - { at: "Mon 19:05", told: [backup] }
  - { from: "Mon 19:00", until: "Tue 01:00", warned: [backup_held_off], of: [backup] }
  - { from: "Tue 02:00", until: "Tue 02:10", warned: [backup_failed], of: [backup] }
