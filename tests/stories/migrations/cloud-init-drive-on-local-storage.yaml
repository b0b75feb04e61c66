# VM 161 has its disk on the NAS and only its small cloud-init drive on local-lvm, as Terraform leaves it. PVE moves such
# a VM live without any option: at noon its owner does so, there and back.
# In the evening it leaves host2, and host2 sleeps.
home: reference
storages:
  - { name: local-lvm, kind: lvmthin }
guests:
  - { vmid: 161, kind: vm, name: web1, host: host2, memory_mib: 2048, disks: [{ storage: nas }], config: { ide2: "local-lvm:vm-161-cloudinit,media=cdrom" } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "0 8 * * *", for: 12h }] }
begins: Mon 07:30
events:
  - { at: "Mon 12:00", migrate: { guest: 161, to: host1 } }
  - { at: "Mon 12:30", migrate: { guest: 161, to: host2 } }
ends: Tue 07:30
expect:
  - { at: "Mon 12:15", running: { 161: host1 } }
  - { from: "Mon 21:00", until: "Tue 07:30", off: [host2], running: { 161: host1 } }
