# The job has its fleecing storage on a sleeping host. That host is woken for it.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: off }, { name: host3, state: on }]
guests:
  - { vmid: 201, kind: ct, name: photos, host: host2, cores: 2, onboot: true, disks: [{ storage: local-lvm }] }
  - { vmid: 150, kind: vm, name: wiki, host: host1, disks: [{ storage: local-lvm }] }
storages: [{ name: tank, kind: nfs, shared: true, served_by: host3, content: "images,rootdir,backup" }]
backups: [{ id: nightly, schedule: "03:00", storage: local, all: 1, fleecing: { enabled: 1, storage: tank }, lasts: 20m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 16:00
ends: Tue 08:00
expect:
  - { from: "Tue 02:50", until: "Tue 04:00", backed_up: [150] }
  - { at: "Tue 06:00", off: [host3] }
