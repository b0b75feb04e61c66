# Four VMs on host2 look as if they could not migrate.
# One has a USB stick, and PVE can hibernate it. One is paused by its owner, and moves as it is. One has a cloud-init
# drive and a snapshot. The disk of the last is replicated to host1, which has no room for a second copy.
# PVE migrates or hibernates each of them, and host2 sleeps.
home: reference
hosts:
  - { name: host1, memory_gib: 64 }
storages:
  - { name: local-lvm, kind: lvmthin }
  - { name: local-zfs, kind: zfspool }
guests:
  - { vmid: 201, kind: vm, name: desk, host: host2, tags: [desk], disks: [{ storage: nas }], config: { usb0: "host=046d:c52b" } }
  - { vmid: 202, kind: vm, name: lab, host: host2, state: paused, tags: [lab], disks: [{ storage: nas }] }
  - { vmid: 203, kind: vm, name: cloud, host: host2, tags: [cloud], disks: [{ storage: nas }], config: { ide2: "local-lvm:vm-203-cloudinit,media=cdrom,size=4M", parent: before-upgrade } }
  - { vmid: 204, kind: vm, name: wiki, host: host2, tags: [lab], disks: [{ storage: local-zfs, gib: 240 }], replicated_to: [host1] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { tag: desk }, prefer: [host2], otherwise: { hibernate: { else: shutdown } } }
    - { match: { tag: cloud }, local_disks: move }
    - { match: { tag: lab }, prefer: [host2, host1] }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events: []
ends: Tue 09:30
expect:
  - { at: "Mon 19:15", off: [host2], saved: [201], running: { 203: host1, 204: host1 } }
  - { running: [203, 204] }
  - { at: "Tue 08:30", running: { 201: host2, 204: host2 } }
