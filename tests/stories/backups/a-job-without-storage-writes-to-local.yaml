# Neither the job nor vzdump.conf names a storage, so PVE writes to `local`, and host2 is woken for that.
home: reference
storages: [{ name: local, kind: dir, content: backup }]
guests:
  - { vmid: 130, kind: vm, name: office, host: host2, disks: [{ storage: nas }] }
backups: [{ id: nightly, schedule: "02:00", all: 1, lasts: 10m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
  guests: [{ match: { vmid: [130] }, prefer: [host2], otherwise: shutdown }]
  policies:
    - { name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }
    - { name: backups, hosts: [host2], for_backups: { storage: local } }
begins: Mon 18:00
ends: Tue 03:30
expect:
  - { at: "Tue 01:00", off: [host2] }
  - { from: "Tue 02:00", backed_up: [130] }
  - { at: "Tue 03:25", off: [host2] }
