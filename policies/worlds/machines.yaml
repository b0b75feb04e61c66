# A simulated cluster for policies/machines: a Monday morning, and the night after it.
cluster: machines-home
timezone: Europe/Berlin
start: 2026-11-23T06:30:00Z          # 07:30 in Berlin

hosts:
  - { name: mini, votes: 1, memory_gib: 16, cores: 4, always_on: true, starts_with_power: true }
  - { name: office, votes: 1, mac: "a8:a1:59:00:04:02", state: off, plug: true }

machines:
  - { name: backup, kind: pbs, mac: "a8:a1:59:00:04:07", state: off, boot_seconds: 40, jobs: [{ id: garbage_collection, schedule: daily, lasts: 45m }] }
  - { name: filer, mac: "a8:a1:59:00:04:08", state: off, boot_seconds: 120 }

qdevice: { algorithm: ffsplit, votes: 1, server: 10.0.0.9 }

storages:
  - { name: local, content: "images,rootdir,iso,vztmpl" }
  - { name: tank, kind: nfs, shared: true, served_by: filer, hosts: [office] }
  - { name: pbs, kind: pbs, content: backup, shared: true, served_by: backup }

guests:
  - { vmid: 100, kind: vm, name: router, host: mini, onboot: true, disks: [{ storage: local }] }
  - { vmid: 131, kind: vm, name: desk, host: office, state: stopped, memory_mib: 8192, tags: [office], onboot: true, disks: [{ storage: tank, gib: 64 }] }

backups:
  - { id: nightly, schedule: "02:00", storage: pbs, all: 1, lasts: 25m }
