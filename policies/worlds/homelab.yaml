# A simulated cluster for policies/homelab.yaml: three hosts with one vote each, on a Monday at 6 in the morning.
# host1 is on as always. host3 renders and has the second vote, so host2 sleeps.
cluster: homelab
start: 2026-11-23T05:00:00Z          # 06:00 in Berlin

hosts:
  - { name: host1, votes: 1, mac: "a8:a1:59:00:00:01", memory_gib: 32, cores: 4, always_on: true, starts_with_power: true }
  - { name: host2, votes: 1, mac: "a8:a1:59:00:00:02", memory_gib: 64, cores: 8, state: off }
  - { name: host3, votes: 1, mac: "a8:a1:59:00:00:03", memory_gib: 128, cores: 16, boot_seconds: 95, shutdown_seconds: 50 }

storages:
  - { name: shared, shared: true, kind: nfs }
  - { name: local, content: "images,rootdir,iso,vztmpl,backup" }

guests:
  - { vmid: 100, kind: vm, name: router, host: host1, memory_mib: 1024, onboot: true, startup: { order: 1 }, disks: [{ storage: local, gib: 8 }] }
  - { vmid: 101, kind: vm, name: nas, host: host1, memory_mib: 4096, onboot: true, startup: { order: 2 }, disks: [{ storage: local, gib: 32 }] }
  - { vmid: 201, kind: vm, name: desktop, host: host3, memory_mib: 8192, cores: 4, tags: [desktop], disks: [{ storage: shared, gib: 64 }] }
  - { vmid: 202, kind: vm, name: render, host: host3, memory_mib: 16384, cores: 8, tags: [gpu], hostpci: ["0000:01:00.0"], disks: [{ storage: local, gib: 128 }] }
  - { vmid: 203, kind: vm, name: web, host: host1, memory_mib: 2048, cores: 2, tags: [web], disks: [{ storage: shared, gib: 16 }] }
  - { vmid: 301, kind: ct, name: build, host: host1, memory_mib: 2048, cores: 4, tags: [build], disks: [{ storage: shared, gib: 16 }] }
