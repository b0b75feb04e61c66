# Every host mounts the share of a NAS VM on host3. The NAS runs for the media server and the backup, and sleeps in between.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: on }, { name: host3, state: on }]
storages: [{ name: tank, kind: nfs, shared: true, content: "backup,iso", served_by_guest: 300 }]
guests:
  - { vmid: 201, kind: ct, name: films, host: host2, onboot: true, disks: [{ storage: local-lvm }], config: { mp0: "/mnt/pve/tank/media,mp=/media" } }
  - { vmid: 300, kind: vm, name: disks, host: host3, onboot: true, disks: [{ storage: local-lvm }] }
backups: [{ id: nightly, schedule: "03:00", storage: tank, all: 1, lasts: 15m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies:
    - { name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }
    - { name: backups, hosts: [host2, host3], for_backups: { storage: tank } }
begins: Mon 18:00
ends: Wed 02:00
expect:
  - { from: "Mon 18:10", until: "Mon 23:00", running: [201, 300] }
  - { from: "Tue 00:00", until: "Tue 02:30", off: [host2, host3] }
  - { from: "Tue 02:30", until: "Tue 04:30", backed_up: [100, 201] }
  - { from: "Tue 05:00", until: "Tue 16:30", off: [host2, host3] }
  - { from: "Tue 17:05", until: "Tue 23:00", running: [201, 300] }
  - { from: "Wed 00:00", off: [host2, host3] }
