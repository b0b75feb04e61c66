# host1 is full, and its VMs have local disks. spot learns that only when host2 is on to take one of them. Then host2
# sleeps. A day later it looks again.
home: reference
hosts: [{ name: host2, state: off }]
storages:
  - { name: local-lvm, kind: lvmthin }
guests:
  - { vmid: 100, kind: vm, name: router, host: host1, disks: [{ storage: local-lvm }] }
  - { vmid: 101, kind: vm, name: desktop, host: host1, disks: [{ storage: local-lvm }] }
  - { vmid: 110, kind: vm, name: photos, host: host1, memory_mib: 14336, disks: [{ storage: local-lvm }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  policies:
    - { name: overflow, hosts: [host2], when_full: { hosts: [host1], memory: 80% } }
begins: Mon 08:00
ends: Tue 08:00
expect:
  - { from: "Tue 00:30", off: [host2] }
