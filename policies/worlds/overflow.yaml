# A simulated cluster for policies/overflow: a Friday. From noon on the photos of a holiday are sorted, until the evening.
cluster: overflow-home
start: 2026-11-27T08:00:00Z          # 09:00 in Vienna

hosts:
  - { name: mini, votes: 1, mac: "a8:a1:59:00:03:01", memory_gib: 24, cores: 4, always_on: true, starts_with_power: true }
  - { name: tower, votes: 1, mac: "a8:a1:59:00:03:02", memory_gib: 64, cores: 16, state: off }

qdevice: { algorithm: ffsplit, votes: 1, server: 10.0.0.9 }

storages:
  - { name: nas, shared: true, kind: nfs }

guests:
  - { vmid: 100, kind: vm, name: automation, host: mini, memory_mib: 2048, onboot: true, disks: [{ storage: nas }] }
  - { vmid: 110, kind: vm, name: cloud, host: mini, memory_mib: 10240, onboot: true, disks: [{ storage: nas }] }
  - { vmid: 120, kind: vm, name: photos, host: mini, memory_mib: 6144, onboot: true, disks: [{ storage: nas }] }
  - { vmid: 300, kind: vm, name: folding, host: tower, state: stopped, cores: 12, memory_mib: 8192, tags: [batch], disks: [{ storage: nas }] }

script:
  - { after: 1m, load: { guest: 110, memory: 40%, cpu: 10% } }
  - { after: 1m, load: { guest: 120, memory: 40%, cpu: 5% } }
  - { after: 3h, load: { guest: 110, memory: 100%, cpu: 30% } }
  - { after: 3h, load: { guest: 120, memory: 100%, cpu: 90% } }
  - { after: 10h, load: { guest: 110, memory: 40%, cpu: 10% } }
  - { after: 10h, load: { guest: 120, memory: 40%, cpu: 5% } }
