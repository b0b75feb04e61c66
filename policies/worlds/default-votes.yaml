# A simulated cluster for policies/default-votes: a Monday morning, on which host2 is on for its vote.
# `spot demo --policies` uses it if no `--world` is given.
# No storage is shared. The disks of the guests that migrate are replicated with ZFS.
cluster: homelab
timezone: Europe/Berlin
start: 2026-11-23T08:00:00Z          # 09:00 in Berlin

hosts:
  - { name: host1, votes: 1, mac: "a8:a1:59:00:00:01", memory_gib: 32, cores: 4, always_on: true, starts_with_power: true }
  - { name: host2, votes: 1, mac: "a8:a1:59:00:00:02", memory_gib: 32, cores: 8, boot_seconds: 60 }
  - { name: host3, votes: 1, mac: "a8:a1:59:00:00:03", memory_gib: 64, cores: 16, state: off, boot_seconds: 90 }

storages:
  - { name: local, content: "iso,vztmpl,backup" }
  - { name: local-zfs, kind: zfspool, content: "images,rootdir" }

guests:
  - { vmid: 100, kind: vm, name: router, host: host1, memory_mib: 1024, onboot: true, disks: [{ storage: local-zfs, gib: 8 }] }
  - { vmid: 101, kind: vm, name: homeassistant, host: host1, memory_mib: 4096, onboot: true, disks: [{ storage: local-zfs, gib: 32 }] }
  - { vmid: 201, kind: vm, name: jellyfin, host: host2, memory_mib: 4096, cores: 4, tags: [gpu], hostpci: ["0000:00:02.0"], disks: [{ storage: local-zfs, gib: 32 }] }
  - { vmid: 202, kind: vm, name: minecraft, host: host2, memory_mib: 8192, cores: 4, replicated_to: [host1, host3], disks: [{ storage: local-zfs, gib: 16 }] }
  - { vmid: 203, kind: ct, name: paperless, host: host2, memory_mib: 2048, cores: 2, replicated_to: [host1], disks: [{ storage: local-zfs, gib: 8 }] }
  - { vmid: 301, kind: vm, name: desktop, host: host3, state: stopped, memory_mib: 32768, cores: 12, onboot: true, tags: [gpu], hostpci: ["0000:01:00.0"], disks: [{ storage: local-zfs, gib: 500 }] }
