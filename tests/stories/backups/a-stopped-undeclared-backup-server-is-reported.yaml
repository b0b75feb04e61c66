# No rule names the backup server, but spot has seen its MAC address. Somebody stops it, so every backup would fail.
home: single
hosts: [{ name: host1, always_on: true }]
storages: [{ name: pbs, kind: pbs, content: backup, shared: true, served_by_guest: 140 }]
guests: [{ vmid: 140, kind: ct, name: archive, host: host1, disks: [{ storage: local-lvm }] }]
backups: [{ id: nightly, schedule: "04:00", storage: pbs, all: 1, exclude: "140" }]
policy:
  timezone: Europe/Berlin
  hosts: { host1: { tier: low } }
begins: Mon 12:00
events: [{ at: "Mon 13:00", stop_guest: 140 }]
ends: Mon 15:00
expect:
  - { until: "Mon 13:00", at_most: { notices: 0 } }
  - { from: "Mon 13:00", warned: [backup_held_off], of: [140] }
