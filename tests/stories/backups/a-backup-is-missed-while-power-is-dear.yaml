# A price keeps the backup server off over its job. That is reported before the job, and afterwards.
home: reference
hosts: [{ name: host2, state: off }]
machines: [{ name: backup, kind: pbs, state: off, mac: "a8:a1:59:00:00:07", boot_seconds: 40 }]
storages: [{ name: pbs, kind: pbs, content: backup, shared: true, served_by: backup }]
backups: [{ id: nightly, schedule: "02:00", storage: pbs, all: 1, lasts: 20m }]
settings: { signals: { price: 0.2 } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
    backup: { tier: medium, mac: "a8:a1:59:00:00:07", wake: { proven: true } }
  policies: [{ name: nightly, hosts: [backup], for_backups: { storage: pbs }, rest_when: "price > 0.5" }]
begins: Tue 01:00
events:
  - { at: "Tue 01:30", signal: { price: 0.9 } }
  - { at: "Tue 02:10", signal: { price: 0.2 } }
ends: Tue 03:00
expect:
  - { at: "Tue 01:40", told: [backup] }
  - { from: "Tue 01:30", until: "Tue 01:59", warned: [backup_held_off], of: [backup] }
  - { from: "Tue 02:00", until: "Tue 02:10", warned: [backup_failed], of: [backup] }
  - { at: "Tue 02:55", off: [backup], told: [backup] }
