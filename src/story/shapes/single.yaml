# One host as the installer leaves it, in no cluster; spot runs on another machine.
cluster: single
standalone: true
start: 2026-01-05T06:30:00Z        # Monday, 07:30 in Berlin
hosts:
  - { name: host1, mac: "a8:a1:59:00:00:01", memory_gib: 32, boot_seconds: 60 }
storages:
  - { name: local, kind: dir, content: "backup,iso,vztmpl" }
  - { name: local-lvm, kind: lvmthin }
guests:
  - { vmid: 100, kind: ct, name: media, host: host1, memory_mib: 1024, disks: [{ storage: local-lvm }] }
  - { vmid: 101, kind: vm, name: desktop, host: host1, memory_mib: 4096, disks: [{ storage: local-lvm }] }
