# The host is kept off for a day and a half, through one backup. After the pause the next nightly backup wakes it again.
home: single
machines:
  - { name: backup, kind: pbs, state: off, mac: "a8:a1:59:00:00:07" }
storages:
  - { name: pbs, kind: pbs, content: backup, served_by: backup }
guests:
  - { vmid: 110, kind: vm, name: truenas, host: host1, memory_mib: 2048, disks: [{ storage: local-lvm, gib: 16 }], cores: 2, startup: { order: 1, up: 60 } }
  - { vmid: 111, kind: ct, name: jellyfin, host: host1, memory_mib: 2048, disks: [{ storage: local-lvm, gib: 16 }], needs: [110], startup: { order: 2 } }
  - { vmid: 112, kind: ct, name: photos, host: host1, memory_mib: 2048, disks: [{ storage: local-lvm, gib: 16 }], needs: [110], startup: { order: 3 } }
  - { vmid: 120, kind: ct, name: minecraft, host: host1, memory_mib: 2048, disks: [{ storage: local-lvm, gib: 16 }] }
backups:
  - { id: nightly, schedule: "02:00", storage: pbs, all: 1, lasts: 25m }
settings:
  doors:
    films: { guest: 111, idle: 20m, address: 192.168.1.60, ports: [8096] }
    craft: { guest: 120, idle: 20m, address: 192.168.1.70, ports: [25565] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: medium, mac: "a8:a1:59:00:00:01", wake: { proven: true } }
    backup: { tier: medium, mac: "a8:a1:59:00:00:07", wake: { proven: true } }
  guests:
    - { match: { name: truenas }, otherwise: shutdown }
    - { match: { name: jellyfin }, otherwise: shutdown, needs: [truenas], in_use: wait }
    - { match: { name: photos }, otherwise: shutdown, needs: [truenas] }
    - { match: { name: minecraft }, otherwise: shutdown, in_use: wait }
    - { match: { any: true }, otherwise: shutdown }
  policies:
    - { name: evenings, hosts: [host1], run: [{ from: "17:00", to: "23:00" }] }
    - { name: backups, hosts: [host1, backup], for_backups: { storage: pbs, before: 5m } }
begins: Mon 08:00
events:
  - { at: "Mon 21:00", down: [host1, backup], until: "Tue 23:30", yes: true }
ends: Thu 06:00
expect:
  - { from: "Mon 21:15", until: "Wed 01:40", off: [host1] }
  - { from: "Wed 02:00", until: "Wed 04:00", backed_up: [110, 111] }
  - { from: "Wed 17:05", until: "Wed 22:59", running: [110, 111, 112] }
  - { from: "Thu 02:00", backed_up: [110] }
  - { from: "Mon 13:00", at_most: { notices: 2 } }
  - { warned: [backup_held_off] }
