# The owner keeps the host off, and is warned that this skips the backup. Afterwards that is listed, but no second
# warning comes at night.
home: pair
hosts:
  - { name: host1, starts_with_power: true }
storages:
  - { name: local, content: "iso,vztmpl,backup" }
  - { name: local-lvm, kind: lvmthin, content: "images,rootdir" }
guests:
  - { vmid: 111, kind: ct, name: jellyfin, host: host2, memory_mib: 1024, disks: [{ storage: local-lvm, gib: 8 }] }
backups:
  - { id: nightly, schedule: "03:00", storage: local, all: 1, lasts: 20m }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
  quorum: { qnetd: outside }
  guests:
    - { match: { any: true }, otherwise: shutdown }
  policies:
    - { name: hours-host2, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }
    - { name: backups, hosts: [host2], for_backups: { storage: local, before: 5m } }
begins: Mon 17:00
events:
  - { at: "Mon 18:00", down: host2, from: "Mon 23:00", for: 2d }
ends: Tue 04:00
expect:
  - { from: "Mon 18:00", until: "Mon 19:00", warned: [backup_held_off] }
  - { from: "Tue 00:00", until: "Tue 04:00", at_most: { notices: 0 } }
  - { at: "Tue 03:30", shown: [backup_failed], of: [host2] }
