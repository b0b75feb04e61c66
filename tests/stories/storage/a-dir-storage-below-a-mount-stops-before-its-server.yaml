# host2 mounts a share of its own NAS VM, and has a `dir` storage there. The VM with a disk on it stops first, against
# the startup order, and the mount does not keep the host on.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: on, mounts: [{ path: /mnt/nas, served_by_guest: 210 }] }, { name: host3, state: off }]
storages: [{ name: shelf, kind: dir, path: /mnt/nas/pve, hosts: [host2] }]
guests:
  - { vmid: 210, kind: vm, name: debian, host: host2, startup: { order: 2 }, disks: [{ storage: local-lvm }] }
  - { vmid: 211, kind: vm, name: albums, host: host2, startup: { order: 1 }, needs: [210], shutdown_seconds: 90, disks: [{ storage: shelf }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 18:00
ends: Mon 23:30
expect:
  - { until: "Mon 23:01:20", running: [210] }
  - { from: "Mon 23:15", off: [host2] }
