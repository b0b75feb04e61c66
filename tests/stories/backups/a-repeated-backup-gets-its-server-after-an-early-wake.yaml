# Somebody wakes host2 while the backup server sleeps. PVE repeats the missed run at once, so that server is woken first.
home: pair
machines: [{ name: archive, kind: pbs, state: off, mac: "a8:a1:59:00:00:08", boot_seconds: 60 }]
storages: [{ name: pbs, kind: pbs, content: backup, shared: true, served_by: archive }]
guests: [{ vmid: 200, kind: ct, name: photos, host: host2, disks: [{ storage: nas }] }]
backups: [{ id: nightly, schedule: "03:15", storage: pbs, all: 1, repeat-missed: 1, lasts: 20m }]
policy:
  timezone: Europe/Berlin
  quorum: { qnetd: outside }
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    archive: { tier: medium, mac: "a8:a1:59:00:00:08", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown, in_use: wait }]
  policies:
    - { name: evenings, hosts: [host2], run: [{ from: "16:00", to: "23:00" }] }
    - { name: backups, hosts: [archive], for_backups: { storage: pbs, before: 10m } }
    - { name: afternoons, hosts: [archive], run: [{ from: "15:00", to: "18:00" }] }
begins: Mon 22:00
events: [{ at: "Tue 09:00", up: host2, for: 1h }]
ends: Tue 09:45
expect:
  - { from: "Tue 09:00", backed_up: [200] }
