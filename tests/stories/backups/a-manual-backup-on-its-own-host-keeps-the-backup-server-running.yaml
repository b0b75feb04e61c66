# The backup server is a VM with hours of its own. "Backup now" on the same host outlasts them. It begins minutes after a
# job for another guest and another storage, which therefore does not explain it.
home: single
storages: [{ name: vault, kind: pbs, content: backup, shared: true, served_by_guest: 210 }]
guests: [{ vmid: 210, kind: vm, name: vault, host: host1, state: stopped, disks: [{ storage: local-lvm }] }]
backups: [{ id: nightly, schedule: "02:50", storage: local, vmid: "100", lasts: 2m }]
policy:
  timezone: Europe/Berlin
  hosts: { host1: { tier: low } }
  guests: [{ match: { vmid: [210] }, otherwise: shutdown, serves: vault, run: [{ from: "01:45", to: "03:00" }] }]
begins: Mon 22:00
events:
  - { at: "Tue 02:55", backup: { host: host1, guests: [101], for: 40m } }
ends: Tue 05:00
expect:
  - { from: "Tue 01:50", until: "Tue 03:34", running: [210] }
  - { at: "Tue 04:30", stopped: [210] }
