# A mini PC, a tower with a NAS, and a gaming host, with the votes that PVE gives them.
start: 2026-06-08T04:00:00Z
hosts:
  - { name: host1, version: "9.2.11", mac: "a8:a1:59:00:00:01", memory_gib: 8, always_on: true }
  - { name: host2, version: "9.2.11", mac: "a8:a1:59:00:00:02", memory_gib: 48 }
  - { name: host3, version: "9.2.11", mac: "a8:a1:59:00:00:03", memory_gib: 64 }
storages:
  - { name: local-lvm, kind: lvmthin }
  - { name: tank, kind: nfs, shared: true, content: backup, served_by_guest: 210, mac_on_contact: true }
tokens:
  - id: "spot@pve!spot"
    secret: "11111111-2222-3333-4444-555555555555"
    rights: { by: { /: [Sys.Audit, Datastore.Audit, Pool.Audit], /vms: [VM.Audit] } }
guests:
  - { vmid: 301, kind: vm, name: games, host: host3, hostpci: ["0000:01:00.0"], habits: [{ days: Sat, from: "19:30", for: 4h }] }
  - { vmid: 210, kind: vm, name: truenas, host: host2, hostpci: ["0000:02:00.0"], disks: [{ storage: local-lvm }] }
  - { vmid: 211, kind: vm, name: docker, host: host2, memory_mib: 8192, disks: [{ storage: local-lvm }] }
  - { vmid: 212, kind: ct, name: jellyfin, host: host2, disks: [{ storage: local-lvm }], habits: [{ from: "18:00", for: 4h }] }
