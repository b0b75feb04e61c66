# spot restarts when half of the guests are down. While it reads the backup jobs again, it does not call the sleep off.
home: reference
guests:
  - { vmid: 120, kind: ct, name: photos, host: host2 }
  - { vmid: 121, kind: vm, name: files, host: host2, startup: { order: 1 } }
storages: [{ name: pbs, kind: pbs, shared: true, content: backup, served_by: host2 }]
backups: [{ id: nightly, schedule: "03:00", storage: pbs, vmid: "100", lasts: 10m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [120, 121] }, otherwise: shutdown, in_use: wait }]
  policies:
    - { name: day, hosts: [host2], run: [{ from: "07:00", to: "12:00" }] }
    - { name: backups, hosts: [host2], for_backups: { storage: pbs } }
begins: Mon 07:00
events:
  - { at: "Mon 12:00:10", service_down: 22s }
ends: Mon 12:20
expect:
  - { from: "Mon 11:55", at_most: { starts: 0 } }
  - { at: "Mon 12:19", off: [host2] }
