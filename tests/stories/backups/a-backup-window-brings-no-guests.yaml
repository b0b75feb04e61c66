# host2 serves the backup storage, and is woken for the backup at 02:00. The desktop prefers host2.
# host2 is on for an hour, and only for the backup. The desktop stays on host1.
# In the morning host2 has its office window, and the desktop moves there.
home: reference
hosts:
  - { name: host2, state: off }
storages:
  - { name: pbs, kind: pbs, content: backup, shared: true, served_by: host2 }
backups:
  - { id: nightly, schedule: "02:00", storage: pbs, vmid: "100", lasts: 45m }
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
    - { name: backups, hosts: [host2], for_backups: { storage: pbs, before: 10m } }
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 19:30
events: []
ends: Tue 09:30
expect:
  - { from: "Tue 01:59", until: "Tue 02:45", on: [host2] }
  - { from: "Mon 19:30", until: "Tue 07:25", running: { 101: host1, 102: host1 }, at_most: { moves: 0 } }
  - { at: "Tue 08:30", running: { 101: host2, 102: host2 } }
