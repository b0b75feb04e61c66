# A simulated cluster for policies/qdevice: half past one in the night from Sunday to Monday. vault
# sleeps, the nuc and the QDevice on the Raspberry Pi are quorate without it.
cluster: qdevice-home
start: 2026-11-23T00:30:00Z          # 01:30 in Vienna

hosts:
  - { name: nuc, votes: 1, mac: "a8:a1:59:00:01:01", memory_gib: 32, cores: 4, always_on: true, starts_with_power: true }
  - { name: vault, votes: 1, mac: "a8:a1:59:00:01:02", memory_gib: 16, cores: 4, state: off, boot_seconds: 140, shutdown_seconds: 60 }

qdevice: { algorithm: ffsplit, votes: 1, server: 10.0.0.9 }

storages:
  - { name: local, content: "images,rootdir,iso,vztmpl,backup" }

guests:
  - { vmid: 100, kind: vm, name: automation, host: nuc, memory_mib: 4096, onboot: true, disks: [{ storage: local, gib: 32 }] }
  - { vmid: 101, kind: ct, name: web, host: nuc, memory_mib: 1024, onboot: true, disks: [{ storage: local, gib: 8 }] }
  - { vmid: 110, kind: vm, name: pbs, host: vault, state: stopped, memory_mib: 4096, onboot: true, tags: [backup], disks: [{ storage: local, gib: 500 }] }
