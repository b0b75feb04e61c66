# A VM with its disk on the NAS and 4 MB of TPM state on local-lvm moves like any other.
home: reference
storages: [{ name: local-lvm, kind: lvmthin }]
guests:
  - { vmid: 150, kind: vm, name: windows, host: host2, disks: [{ storage: nas }], config: { tpmstate0: "local-lvm:vm-150-disk-1,size=4M,version=v2.0" } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: day, hosts: [host2], run: [{ from: "0 8 * * *", for: 10h }] }]
begins: Mon 07:30
ends: Tue 07:00
expect:
  - { from: "Mon 18:30", off: [host2], running: { 150: host1 } }
