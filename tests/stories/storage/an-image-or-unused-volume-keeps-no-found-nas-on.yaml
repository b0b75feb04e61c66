# A running VM has a CD-ROM image and an unused volume on the storage, but no disk.
home: reference
storages:
  - { name: tank, kind: nfs, shared: true, served_by_guest: 210 }
  - { name: local-lvm, kind: lvmthin }
guests:
  - { vmid: 210, kind: vm, name: truenas, host: host2, disks: [{ storage: local-lvm }] }
  - { vmid: 110, kind: vm, name: photos, host: host1, disks: [{ storage: local-lvm }], config: { ide2: "tank:iso/debian.iso,media=cdrom", unused0: "tank:110/vm-110-disk-1.qcow2" } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 18:00
ends: Mon 23:30
expect:
  - { at: "Mon 23:20", off: [host2], running: [110] }
