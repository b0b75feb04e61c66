# A simulated cluster for policies/signals: a Friday morning. The demo reads no signals, so only the windows apply.
cluster: signals-home
start: 2026-11-27T06:30:00Z          # 07:30 in Vienna

hosts:
  - { name: mini, votes: 3, mac: "a8:a1:59:00:03:01", memory_gib: 16, cores: 4, always_on: true, starts_with_power: true }
  - { name: builder, votes: 1, mac: "a8:a1:59:00:03:02", memory_gib: 64, cores: 16, state: off }
  - { name: archive, votes: 1, mac: "a8:a1:59:00:03:03", memory_gib: 32, cores: 8, state: off }

storages:
  - { name: local, content: "images,rootdir,iso,vztmpl,backup" }

guests:
  - { vmid: 100, kind: vm, name: git, host: mini, memory_mib: 4096, onboot: true, disks: [{ storage: local, gib: 32 }] }
  - { vmid: 180, kind: vm, name: runner, host: builder, state: stopped, cores: 12, memory_mib: 32768, tags: [runner], onboot: true, disks: [{ storage: local, gib: 200 }] }
  - { vmid: 190, kind: ct, name: archive, host: archive, state: stopped, memory_mib: 4096, tags: [archive], onboot: true, disks: [{ storage: local, gib: 500 }] }
