# PVE lists the 25 newest tasks of a host. After a backup of 26 VMs in mode `stop`, these are all
# shutdowns, and the backup itself is not among them. The VMs are still started after a power cut.
home: reference
guests:
  - { vmid: 130, kind: vm, host: host2, memory_mib: 512 }
  - { vmid: 131, kind: vm, host: host2, memory_mib: 512 }
  - { vmid: 132, kind: vm, host: host2, memory_mib: 512 }
  - { vmid: 133, kind: vm, host: host2, memory_mib: 512 }
  - { vmid: 134, kind: vm, host: host2, memory_mib: 512 }
  - { vmid: 135, kind: vm, host: host2, memory_mib: 512 }
  - { vmid: 136, kind: vm, host: host2, memory_mib: 512 }
  - { vmid: 137, kind: vm, host: host2, memory_mib: 512 }
  - { vmid: 138, kind: vm, host: host2, memory_mib: 512 }
  - { vmid: 139, kind: vm, host: host2, memory_mib: 512 }
  - { vmid: 140, kind: vm, host: host2, memory_mib: 512 }
  - { vmid: 141, kind: vm, host: host2, memory_mib: 512 }
  - { vmid: 142, kind: vm, host: host2, memory_mib: 512 }
  - { vmid: 143, kind: vm, host: host2, memory_mib: 512 }
  - { vmid: 144, kind: vm, host: host2, memory_mib: 512 }
  - { vmid: 145, kind: vm, host: host2, memory_mib: 512 }
  - { vmid: 146, kind: vm, host: host2, memory_mib: 512 }
  - { vmid: 147, kind: vm, host: host2, memory_mib: 512 }
  - { vmid: 148, kind: vm, host: host2, memory_mib: 512 }
  - { vmid: 149, kind: vm, host: host2, memory_mib: 512 }
  - { vmid: 150, kind: vm, host: host2, memory_mib: 512 }
  - { vmid: 151, kind: vm, host: host2, memory_mib: 512 }
  - { vmid: 152, kind: vm, host: host2, memory_mib: 512 }
  - { vmid: 153, kind: vm, host: host2, memory_mib: 512 }
  - { vmid: 154, kind: vm, host: host2, memory_mib: 512 }
  - { vmid: 155, kind: vm, host: host2, memory_mib: 512 }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "Mon-Fri 08:00", for: 10h }] }
begins: Mon 11:00
events:
  - at: "Mon 12:00"
    backup:
      host: host2
      mode: stop
      for: 30m
      guests: [130, 131, 132, 133, 134, 135, 136, 137, 138, 139, 140, 141, 142,
               143, 144, 145, 146, 147, 148, 149, 150, 151, 152, 153, 154, 155]
  - { at: "Mon 14:00", cut: host2 }
  - { at: "Mon 14:10", mains_back: host2 }
  - { at: "Mon 14:11", switch_on: host2 }
ends: Mon 15:00
expect:
  - { from: "Mon 14:30", running: { 131: host2, 140: host2, 155: host2 } }
