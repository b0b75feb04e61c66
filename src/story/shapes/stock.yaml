# A cluster as the installer of PVE leaves it: three hosts of one vote each, and every disk on local-lvm.
cluster: stock
start: 2026-01-05T06:30:00Z        # Monday, 07:30 in Berlin
hosts:
  - { name: host1, votes: 1, always_on: true, memory_gib: 24, starts_with_power: true }
  - { name: host2, votes: 1, mac: "a8:a1:59:00:00:02", memory_gib: 32, boot_seconds: 60 }
  - { name: host3, votes: 1, mac: "a8:a1:59:00:00:03", memory_gib: 64, boot_seconds: 90, state: off }
storages:
  - { name: local, content: "iso,vztmpl,backup" }
  - { name: local-lvm, kind: lvmthin, content: "images,rootdir" }
guests:
  - { vmid: 100, kind: vm, name: router, host: host1, memory_mib: 1024, onboot: true, disks: [{ storage: local-lvm, gib: 8 }] }
  - { vmid: 101, kind: vm, name: desktop, host: host1, memory_mib: 4096, tags: [desktop], disks: [{ storage: local-lvm, gib: 8 }] }
  - { vmid: 102, kind: ct, name: web, host: host1, memory_mib: 512, onboot: true, disks: [{ storage: local-lvm, gib: 2 }] }
  - { vmid: 103, kind: ct, name: build, host: host2, memory_mib: 1024, tags: [build], disks: [{ storage: local-lvm, gib: 2 }] }
