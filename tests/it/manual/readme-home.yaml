# A home for the README's policy: three votes for host1, local disks and a nightly backup.
# readme.rs adds the policy, and what is expected of minecraft.
home: stock
hosts:
  - { name: host1, votes: 3 }
  - { name: host2, state: off }
  - { name: host3, state: off }
storages:
  - { name: local-zfs, kind: zfspool }
guests:
  - { vmid: 202, kind: vm, name: minecraft, host: host2, state: stopped, onboot: true, disks: [{ storage: local-zfs }] }
  - { vmid: 201, kind: ct, name: jellyfin, host: host2, state: stopped, onboot: true, disks: [{ storage: local-zfs }] }
  - { vmid: 301, kind: vm, name: desktop, host: host3, state: stopped, onboot: true, disks: [{ storage: local-zfs }] }
backups:
  - { id: nightly, schedule: "03:00", storage: local, all: 1, lasts: 20m }
begins: Mon 16:00
events:
  - { at: "Mon 18:00", up: host3, for: 1h }
  - { at: "Mon 22:00", load: { guest: 201, cpu: 40%, network: 2 MB/s } }
  - { at: "Mon 23:45", load: { guest: 201, cpu: 0%, network: 0 MB/s } }
ends: Tue 17:45
expect:
  - { from: "Mon 16:00", until: "Tue 17:45", on: [host1] }
  - { from: "Mon 16:00", until: "Mon 17:55", off: [host3] }
  - { at: "Mon 18:10", running: { "301": host3 } }
  - { from: "Mon 17:05", until: "Mon 23:45", running: { "201": host2 } }
  - { from: "Tue 00:45", until: "Tue 02:30", off: [host2, host3], stopped: [201, 301] }
  - { from: "Tue 02:30", until: "Tue 04:00", backed_up: [201, 202, 301] }
  - { from: "Tue 04:30", until: "Tue 16:30", off: [host2, host3] }
  - { from: "Tue 00:45", until: "Tue 17:45", at_most: { notices: 0 } }
  - { at: "Tue 17:30", running: { "201": host2, "202": host2 }, off: [host3] }
