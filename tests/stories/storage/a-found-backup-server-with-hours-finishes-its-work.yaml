# No `serves` names the backup server, but spot has seen its MAC address. It goes on verifying after its hours.
home: single
hosts: [{ name: host1, always_on: true }]
storages: [{ name: pbs, kind: pbs, content: backup, shared: true, served_by_guest: 140 }]
guests: [{ vmid: 140, kind: ct, name: archive, host: host1, state: stopped, disks: [{ storage: local-lvm }] }]
backups: [{ id: nightly, schedule: "04:00", storage: pbs, all: 1, exclude: "140", lasts: 20m }]
policy:
  timezone: Europe/Berlin
  hosts: { host1: { tier: low } }
  guests: [{ match: { name: archive }, run: [{ from: "03:45", to: "04:30" }] }]
begins: Tue 03:00
events:
  - { at: "Tue 04:02", load: { guest: 140, cpu: 60%, disk: 80 MB/s } }
  - { at: "Tue 05:10", load: { guest: 140, cpu: 0%, disk: 0 MB/s } }
ends: Tue 06:30
expect:
  - { from: "Tue 04:00", until: "Tue 05:09", running: [140] }
  - { at: "Tue 06:30", stopped: [140] }
