# The five hosts as they were when the journal ended.
start: 2030-01-07T11:12:00Z
hosts:
  - { name: host1, votes: 5, always_on: true }
  - { name: host2, mac: "a8:a1:59:00:00:02" }
  - { name: host3, mac: "a8:a1:59:00:00:03" }
  - { name: host4, mac: "a8:a1:59:00:00:04", mounts: [{ path: /mnt/films, served_by: host2 }] }
  - { name: host5, mac: "a8:a1:59:00:00:05", state: off }
storages:
  - { name: tank, shared: true, kind: nfs, served_by: host2 }
  - { name: shelf, shared: true, kind: nfs, served_by_guest: 300, mac_unseen: true }
guests:
  - { vmid: 100, kind: vm, name: photos, host: host1, onboot: true, disks: [{ storage: tank }] }
  - { vmid: 101, kind: vm, name: notes, host: host1, onboot: true, disks: [{ storage: shelf }] }
  - { vmid: 300, kind: vm, name: disks, host: host3, onboot: true, cores: 4, idle_load: { cpu: 12%, network: 40 kB/s } }
  - { vmid: 400, kind: ct, name: films, host: host4, onboot: true, cores: 2 }
  - { vmid: 500, kind: ct, name: archive, host: host5, state: stopped }
backups: [{ id: nightly, schedule: "03:00", storage: local, all: 1, lasts: 10m }]
script:
  - { after: 0s, load: { guest: 400, cpu: 40% } }
  - { after: 0s, login: host4 }
  - { after: 0s, load: { host: host2, network: 900 kB/s } }
