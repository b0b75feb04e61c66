# The home of `spot demo --advise`: three hosts as the installer of PVE leaves them, always on so far.
cluster: homelab
start: 2026-11-23T05:00:00Z          # a Monday, 06:00 in Berlin
timezone: Europe/Berlin
seed: 3

hosts:
  - { name: host1, version: "9.2.11", mac: "a8:a1:59:00:00:01", memory_gib: 16, cores: 4, always_on: true }
  - { name: host2, version: "9.2.11", mac: "a8:a1:59:00:00:02", memory_gib: 32, cores: 8 }
  - { name: host3, version: "9.2.11", mac: "a8:a1:59:00:00:03", memory_gib: 64, cores: 16 }

storages:
  - { name: local, content: "iso,vztmpl,backup" }
  - { name: local-lvm, kind: lvmthin }

backups:
  - { id: weekly, schedule: "sun 01:00", storage: local, all: 1 }

guests:
  - { vmid: 100, kind: vm, name: router, host: host1, memory_mib: 1024, onboot: true, disks: [{ storage: local-lvm }] }
  - { vmid: 101, kind: ct, name: dns, host: host2, memory_mib: 512, onboot: true, disks: [{ storage: local-lvm, gib: 2 }] }
  - vmid: 201
    kind: vm
    name: desktop
    host: host2
    memory_mib: 8192
    cores: 4
    disks: [{ storage: local-lvm, gib: 64 }]
    habits:
      - { days: Mon-Fri, from: "08:30", for: 8h, cpu: 25%, varies: 20m }
  - vmid: 301
    kind: vm
    name: games
    host: host3
    memory_mib: 16384
    cores: 8
    hostpci: ["0000:01:00.0"]
    disks: [{ storage: local-lvm, gib: 256 }]
    habits:
      - { days: "Fri,Sat", from: "19:30", for: 4h, cpu: 60%, varies: 30m }
  - vmid: 302
    kind: ct
    name: transcoder
    host: host3
    memory_mib: 2048
    cores: 4
    disks: [{ storage: local-lvm, gib: 16 }]
    habits:
      - { from: "15:00", for: 1h, cpu: 80%, chance: 25%, varies: 7h }

# It can only look, like the token of `spot rights --read-only`.
tokens:
  - id: "spot@pve!spot"
    secret: "11111111-2222-3333-4444-555555555555"
    rights: { by: { /: [Sys.Audit, Datastore.Audit, Pool.Audit], /vms: [VM.Audit] } }
