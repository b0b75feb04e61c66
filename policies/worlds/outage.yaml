# A simulated cluster for policies/outage: a Friday morning. The demo reads no signals, so only the windows apply.
cluster: outage-home
start: 2026-11-27T06:30:00Z          # 07:30 in Berlin

hosts:
  - { name: mini, votes: 3, mac: "a8:a1:59:00:05:01", memory_gib: 24, cores: 4, always_on: true, starts_with_power: true }
  - { name: office, votes: 1, mac: "a8:a1:59:00:05:02", memory_gib: 32, cores: 8, state: off }
  - { name: trainer, votes: 1, mac: "a8:a1:59:00:05:03", memory_gib: 64, cores: 16, state: off }

storages:
  - { name: local-lvm, kind: lvmthin, content: "images,rootdir" }

guests:
  - { vmid: 100, kind: vm, name: router, host: mini, memory_mib: 1024, onboot: true, disks: [{ storage: local-lvm }] }
  - { vmid: 110, kind: ct, name: media, host: mini, memory_mib: 2048, tags: [media], onboot: true, disks: [{ storage: local-lvm }] }
  - { vmid: 120, kind: vm, name: blocks, host: mini, state: stopped, memory_mib: 4096, tags: [kids], disks: [{ storage: local-lvm }] }
  - { vmid: 130, kind: vm, name: desktop, host: mini, memory_mib: 8192, tags: [desktop], disks: [{ storage: local-lvm }] }
  - { vmid: 140, kind: vm, name: training, host: trainer, state: stopped, memory_mib: 32768, tags: [training], onboot: true, disks: [{ storage: local-lvm }] }
