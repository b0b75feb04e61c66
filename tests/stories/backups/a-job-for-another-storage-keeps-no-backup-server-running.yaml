# A job that writes to another storage outlasts the hours of the backup server's VM, which stops on time.
home: single
storages: [{ name: vault, kind: pbs, content: backup, shared: true, served_by_guest: 210 }]
guests: [{ vmid: 210, kind: vm, name: vault, host: host1, state: stopped, disks: [{ storage: local-lvm }] }]
backups: [{ id: nightly, schedule: "02:30", storage: local, vmid: "100", lasts: 2h }]
policy:
  timezone: Europe/Berlin
  hosts: { host1: { tier: low } }
  guests: [{ match: { vmid: [210] }, otherwise: shutdown, serves: vault, run: [{ from: "01:45", to: "03:00" }] }]
begins: Mon 22:00
ends: Tue 05:00
expect:
  - { at: "Tue 02:45", running: [210] }
  - { from: "Tue 03:15", stopped: [210] }
