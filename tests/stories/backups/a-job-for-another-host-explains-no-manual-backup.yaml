# A job for all nodes begins at 22:00, but its only guest is on host2. So it does not explain the backup of two guests
# that cron starts on host1 five minutes later, which may write to the backup server's VM.
home: reference
storages:
  - { name: local, content: backup }
  - { name: vault, kind: pbs, content: backup, shared: true, served_by_guest: 210 }
guests: [{ vmid: 210, kind: vm, name: vault, host: host2, disks: [{ storage: nas }] }]
backups: [{ id: nightly, schedule: "22:00", storage: local, vmid: "210", lasts: 3m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [210] }, otherwise: shutdown, serves: vault }]
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 17:30
events:
  - { at: "Mon 22:05", backup: { host: host1, guests: [100, 101], for: 30m } }
  - { at: "Mon 22:15", down: host2, yes: true }
ends: Mon 23:30
expect:
  - { from: "Mon 22:00", until: "Mon 22:35", running: [210] }
  - { from: "Mon 23:00", off: [host2] }
