# host2's window closes at six, and PVE backs the desktop up there at about that time.
# On Monday the backup is due at six, on Tuesday at twenty past, and on Wednesday it has begun at five to.
# A VM cannot move during its backup, so host2 stays on until the backup has ended.
# Then the desktop moves to host1, and host2 sleeps.
home: reference
storages:
  - { name: attic, kind: dir, content: backup }
backups:
  - { id: monday, schedule: "mon 18:00", storage: attic, vmid: "101", lasts: 10m }
  - { id: tuesday, schedule: "tue 18:20", storage: attic, vmid: "101", lasts: 10m }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [100] }, pinned: true }
    - { match: { any: true }, prefer: [host2, host1], restart: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events:
  - { at: "Wed 17:55", backup: { host: host2, guests: [101], for: 20m } }
ends: Thu 07:30
expect:
  - { from: "Mon 17:55", until: "Mon 18:10", running: { 101: host2 } }
  - { from: "Tue 17:55", until: "Tue 18:30", running: { 101: host2 } }
  - { from: "Wed 17:55", until: "Wed 18:14", running: { 101: host2 } }
  - { at: "Mon 19:30", off: [host2], running: { 101: host1 } }
  - { at: "Tue 19:30", off: [host2], running: { 101: host1 } }
  - { at: "Wed 19:30", off: [host2], running: { 101: host1 } }
