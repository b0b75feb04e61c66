# The owner starts the backup server's VM for an hour, but the restore takes longer than that.
# The VM and its host stay on until the restore has finished.
home: reference
storages: [{ name: pbs, kind: pbs, content: backup, shared: true, served_by_guest: 140 }]
guests:
  - { vmid: 140, kind: vm, name: pbs, host: host3, state: stopped, memory_mib: 2048 }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { vmid: [140] }, prefer: [host3], otherwise: shutdown, serves: pbs }]
begins: Tue 13:50
events:
  - { at: "Tue 14:00", up: 140, for: 1h }
  - { at: "Tue 14:40", task: { host: host1, kind: qmrestore, for: 50m } }
ends: Tue 16:20
expect:
  - { at: "Tue 15:28", running: [140] }
  - { at: "Tue 16:15", off: [host3] }
