# A simulated cluster for policies/local-model: Saturday evening, tower sleeps.
cluster: local-model
start: 2026-11-21T18:00:00Z          # 19:00 in Berlin

hosts:
  - { name: mini, votes: 3, mac: "a8:a1:59:00:02:01", memory_gib: 16, cores: 4, always_on: true, starts_with_power: true }
  - { name: tower, votes: 1, mac: "a8:a1:59:00:02:02", memory_gib: 64, cores: 16, state: off, boot_seconds: 60 }

storages:
  - { name: local, content: "images,rootdir,iso,vztmpl,backup" }

guests:
  - { vmid: 100, kind: vm, name: router, host: mini, memory_mib: 1024, onboot: true, disks: [{ storage: local, gib: 8 }] }
  - { vmid: 101, kind: ct, name: proxy, host: mini, memory_mib: 512, onboot: true, disks: [{ storage: local, gib: 4 }] }
  - { vmid: 200, kind: vm, name: llm, host: tower, state: stopped, memory_mib: 32768, tags: [gpu], disks: [{ storage: local, gib: 200 }] }
