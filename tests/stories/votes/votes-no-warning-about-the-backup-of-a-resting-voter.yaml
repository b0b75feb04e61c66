# host2 sleeps while host3 has its window until 22:00, and then returns for its vote, four hours before the backup.
# spot knows of that handover, and sends no warning.
home: stock
storages:
  - { name: synology, kind: nfs, shared: true, content: backup }
guests:
  - { vmid: 103, kind: ct, name: jellyfin, host: host2, onboot: true, disks: [{ storage: local-lvm }] }
backups:
  - { id: nightly, schedule: "02:00", storage: synology, vmid: "103", lasts: 20m }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low, watts: 12 }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, watts: 35 }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, watts: 90 }
  guests:
    - { match: { name: jellyfin }, prefer: [host2], otherwise: shutdown }
  policies:
    - { name: day, hosts: [host3], run: [{ from: "12:00", to: "22:00" }] }
begins: Sat 06:00
events: []
ends: Mon 03:00
expect:
  - { from: "Sun 01:00", until: "Sun 03:00", backed_up: [103] }
  - { from: "Mon 01:00", until: "Mon 03:00", backed_up: [103] }
  - { from: "Sat 09:50", until: "Mon 03:00", at_most: { notices: 0 } }
