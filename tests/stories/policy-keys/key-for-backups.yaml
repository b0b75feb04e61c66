# host2 serves the backup storage. The policy names no time: PVE's own job opens the window (`for_backups`).
# The job begins at 02:00 and takes 45 minutes. host2 is woken ten minutes before, and sleeps after it.
# At four a job writes to another storage. host2 is not woken for that.
home: reference
hosts:
  - { name: host2, state: off }
storages:
  - { name: pbs, kind: pbs, content: backup, shared: true, served_by: host2 }
  - { name: attic, kind: dir, content: backup }
backups:
  - { id: nightly, schedule: "02:00", storage: pbs, all: 1, lasts: 45m }
  - { id: archive, schedule: "04:00", storage: attic, vmid: "100", lasts: 10m }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { any: true }, pinned: true }
  policies:
    - { name: backups, hosts: [host2], for_backups: { storage: pbs, before: 10m } }
begins: Mon 19:30
events: []
ends: Tue 06:00
expect:
  - { from: "Mon 19:30", until: "Tue 01:40", off: [host2] }
  - { from: "Tue 01:59", until: "Tue 02:45", on: [host2] }
  - { from: "Tue 03:45", off: [host2] }
