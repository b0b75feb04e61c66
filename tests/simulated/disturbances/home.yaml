# The cluster for the README's policy: three votes for host1, and local disks. The test adds the policy, the events,
# the length of the backup, and in every second home a replica of minecraft.
home: stock
hosts:
  - { name: host1, votes: 3 }
  - { name: host2 }
  - { name: host3 }
storages:
  - { name: local-zfs, kind: zfspool, shared: false }
guests:
  - { vmid: 150, kind: vm, name: minecraft, host: host2, memory_mib: 4096, disks: [{ storage: local-zfs, gib: 16 }] }
  - { vmid: 130, kind: vm, name: jellyfin, host: host2, onboot: true, disks: [{ storage: local-lvm, gib: 8 }] }
  - { vmid: 160, kind: ct, name: render, host: host3, onboot: true, disks: [{ storage: local-lvm, gib: 8 }] }
backups:
  - { id: nightly, schedule: "02:00", storage: local, all: 1 }
begins: Mon 15:00
ends: Mon 18:00
expect:
  - { at_most: { seconds_without_quorum: 0 } }
