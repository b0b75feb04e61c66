# EFI variables go along with VM 150, for which PVE wants `with-local-disks`. Those of VM 151 are in a snapshot, so it
# keeps host3 on.
home: reference
hosts: [{ name: host3, state: on }]
storages: [{ name: local-lvm, kind: lvmthin }]
guests:
  - { vmid: 150, kind: vm, name: windows, host: host2, disks: [{ storage: nas }], config: { efidisk0: "local-lvm:vm-150-disk-1,size=4M" } }
  - { vmid: 151, kind: vm, name: lab, host: host3, disks: [{ storage: nas }], config: { efidisk0: "local-lvm:vm-151-disk-1,size=4M", parent: before } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
begins: Mon 07:30
ends: Mon 12:30
expect:
  - { from: "Mon 12:00", off: [host2], running: { 151: host3 } }
  - { at: "Mon 12:00", running: [150], told: [151] }
