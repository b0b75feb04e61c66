# The cluster of `spot demo`, for the README's policy: a Monday afternoon, on which host2 and host3 are off.
# No storage is shared. The disk of minecraft is replicated with ZFS.
cluster: homelab
timezone: Europe/Berlin
start: 2026-11-23T15:00:00Z          # 16:00 in Berlin

hosts:
  - { name: host1, votes: 3, mac: "a8:a1:59:00:00:01", memory_gib: 32, cores: 4, always_on: true, starts_with_power: true }
  - { name: host2, votes: 1, mac: "a8:a1:59:00:00:02", memory_gib: 32, cores: 8, state: off, boot_seconds: 60 }
  - { name: host3, votes: 1, mac: "a8:a1:59:00:00:03", memory_gib: 64, cores: 16, state: off, boot_seconds: 90 }

storages:
  - { name: local, content: "iso,vztmpl,backup" }
  - { name: local-zfs, kind: zfspool, content: "images,rootdir" }

guests:
  - { vmid: 100, kind: vm, name: router, host: host1, memory_mib: 1024, onboot: true, disks: [{ storage: local-zfs, gib: 8 }] }
  - { vmid: 101, kind: vm, name: homeassistant, host: host1, memory_mib: 4096, onboot: true, disks: [{ storage: local-zfs, gib: 32 }] }
  - { vmid: 201, kind: ct, name: jellyfin, host: host2, state: stopped, memory_mib: 4096, cores: 4, onboot: true, disks: [{ storage: local-zfs, gib: 16 }] }
  - { vmid: 202, kind: vm, name: minecraft, host: host1, memory_mib: 8192, cores: 4, replicated_to: [host2], disks: [{ storage: local-zfs, gib: 16 }] }
  - { vmid: 301, kind: vm, name: desktop, host: host3, state: stopped, memory_mib: 32768, cores: 12, onboot: true, hostpci: ["0000:01:00.0"], disks: [{ storage: local-zfs, gib: 500 }] }

backups:
  - { id: nightly, schedule: "03:00", storage: local, all: 1, lasts: 20m }
