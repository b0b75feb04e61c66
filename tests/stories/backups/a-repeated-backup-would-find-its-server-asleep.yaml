# host2 has no upkeep, and is on in the evening. The backup server is on only for the job, which has "Repeat missed". PVE repeats the job
# when host2 boots, while the server sleeps. The owner must be warned before the first run is lost.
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
    host2: { tier: medium, upkeep: false, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    archive: { tier: medium, mac: "a8:a1:59:00:00:08", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown, in_use: wait }]
  policies:
    - { name: evenings, hosts: [host2], run: [{ from: "16:00", to: "23:00" }] }
    - { name: backups, hosts: [archive], for_backups: { storage: pbs, before: 10m } }
begins: Mon 18:00
ends: Tue 18:00
expect:
  - { until: "Tue 15:00", warned: [backup_missed], of: [host2] }
  - { at: "Tue 17:00", shown: [backup_missed], of: [host2] }
  - { from: "Mon 18:01", at_most: { notices: 1 } }
