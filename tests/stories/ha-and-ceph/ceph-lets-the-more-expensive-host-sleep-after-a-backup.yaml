# Ceph can spare one host. After the backup, host3 is watched for some minutes, and host2 does not overtake it.
home: stock
hosts:
  - { name: host1, votes: 3, ceph: [mon, mgr, "1"], noout: false }
  - { name: host2, state: on, ceph: [mon, mgr, "2"], noout: true }
  - { name: host3, state: off, ceph: [mon, mgr, "3"], noout: true }
storages: [{ name: local-zfs, kind: zfspool }]
guests:
  - { vmid: 202, kind: vm, name: minecraft, host: host2, state: running, onboot: true, disks: [{ storage: local-zfs }], replicated_to: [host1] }
  - { vmid: 201, kind: ct, name: jellyfin, host: host2, state: running, onboot: true, disks: [{ storage: local-zfs }] }
  - { vmid: 301, kind: vm, name: work, host: host3, state: stopped, onboot: true, disks: [{ storage: local-zfs }] }
backups: [{ id: nightly, schedule: "03:00", storage: local, all: 1, lasts: 20m, mode: snapshot }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low, watts: 8 }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", watts: 35, wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", watts: 85, wake: { proven: true } }
  guests:
    - { match: { name: minecraft }, prefer: [host2, host1], otherwise: shutdown, in_use: wait }
    - { match: { any: true }, otherwise: shutdown, in_use: wait }
  policies:
    - { name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }
    - { name: backups, hosts: [host2, host3], for_backups: { storage: local } }
begins: Mon 16:00
events:
  - { at: "Mon 22:00", load: { guest: 201, cpu: 40%, network: 2 MB/s } }
  - { at: "Mon 22:30", up: host3, for: 1h }
  - { at: "Tue 01:00", load: { guest: 201, cpu: 0%, network: 0 MB/s } }
ends: Tue 05:00
expect:
  - { at: "Tue 04:30", on: [host2], off: [host3] }
