# host2 has no upkeep. After the warning, the owner adds it to the policy that wakes the backup server.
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
events:
  - at: "Mon 20:00"
    policy:
      policies:
        - { name: evenings, hosts: [host2], run: [{ from: "16:00", to: "23:00" }] }
        - { name: backups, hosts: [archive, host2], for_backups: { storage: pbs, before: 10m } }
ends: Tue 05:00
expect:
  - { until: "Mon 20:00", warned: [backup_missed], of: [host2] }
  - { from: "Mon 20:00", until: "Mon 21:00", over: [host2] }
  - { from: "Tue 03:00", backed_up: [200] }
