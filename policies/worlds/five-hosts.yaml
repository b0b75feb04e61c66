# A simulated cluster for policies/five-hosts: a Wednesday in November, three in the morning in New
# York. Both cores are on, and work1 for its vote. The others sleep,
# and what runs is crowded on the cores.
cluster: five-hosts
start: 2026-11-25T08:00:00Z          # 03:00 in New York

hosts:
  - { name: core1, votes: 1, mac: "a8:a1:59:00:02:01", memory_gib: 32, cores: 4, always_on: true, starts_with_power: true }
  - { name: core2, votes: 1, mac: "a8:a1:59:00:02:02", memory_gib: 32, cores: 4, always_on: true, starts_with_power: true }
  - { name: work1, votes: 1, mac: "a8:a1:59:00:02:03", memory_gib: 64, cores: 12 }
  - { name: work2, votes: 1, mac: "a8:a1:59:00:02:04", memory_gib: 64, cores: 12, state: off, boot_seconds: 90 }
  - { name: forge, votes: 1, mac: "a8:a1:59:00:02:05", memory_gib: 256, cores: 32, state: off, boot_seconds: 240, shutdown_seconds: 90 }

storages:
  - { name: shared, shared: true, kind: nfs }
  - { name: local, content: "images,rootdir,iso,vztmpl,backup" }

guests:
  - { vmid: 100, kind: vm, name: dns, host: core1, memory_mib: 1024, onboot: true, tags: [infra], disks: [{ storage: shared, gib: 8 }] }
  - { vmid: 101, kind: vm, name: monitoring, host: core2, memory_mib: 2048, onboot: true, tags: [infra], disks: [{ storage: shared, gib: 32 }] }
  - { vmid: 201, kind: vm, name: desktop-maria, host: core1, memory_mib: 8192, cores: 4, tags: [desktop], disks: [{ storage: shared, gib: 64 }] }
  - { vmid: 202, kind: vm, name: wiki, host: core2, memory_mib: 4096, cores: 2, disks: [{ storage: shared, gib: 16 }] }
  - { vmid: 301, kind: ct, name: runner-1, host: core2, memory_mib: 4096, cores: 4, disks: [{ storage: shared, gib: 16 }] }
