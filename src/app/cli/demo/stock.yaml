# The cluster of `spot demo --setup`: three hosts as the installer of PVE leaves them, with one vote
# each and local disks. Wake-on-LAN is disabled on the card of host3. It starts at the present time.
cluster: homelab
seed: 3

hosts:
  - { name: host1, version: "9.2.11", mac: "a8:a1:59:00:00:01", memory_gib: 16, cores: 4, always_on: true }
  - { name: host2, version: "9.2.11", mac: "a8:a1:59:00:00:02", memory_gib: 32, cores: 8, boot_seconds: 45 }
  - { name: host3, version: "9.2.11", mac: "a8:a1:59:00:00:03", memory_gib: 64, cores: 16, boot_seconds: 45, wol: disarmed, certificate: { ends_in_days: 700 } }

storages:
  - { name: local, content: "iso,vztmpl,backup" }
  - { name: local-lvm, kind: lvmthin }

guests:
  - { vmid: 100, kind: vm, name: router, host: host1, memory_mib: 1024, onboot: true, disks: [{ storage: local-lvm }] }
  - { vmid: 101, kind: ct, name: dns, host: host1, memory_mib: 512, onboot: true, disks: [{ storage: local-lvm, gib: 2 }] }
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
