# builder has 8 vCPUs, and the always-on host has 4 cores. So host2 and host3 take turns with it. One warning names it.
home: stock
hosts:
  - { name: host1, votes: 3, cores: 4, memory_gib: 32 }
  - { name: host2, cores: 8 }
  - { name: host3, cores: 24, state: on }
storages: [{ name: local-zfs, kind: zfspool, content: "images,rootdir" }]
guests:
  - { vmid: 103, host: host1 }
  - { vmid: 202, kind: vm, name: builder, host: host2, memory_mib: 8192, cores: 8, replicated_to: [host1, host3], disks: [{ storage: local-zfs, gib: 80 }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: medium, mac: "a8:a1:59:00:00:03" }
  policies:
    - { name: gpu-in-use, hosts: [host3], run: [{ from: "Wed,Fri,Sat 19:00", for: 6h }] }
    - { name: work-in-use, hosts: [host2], run: [{ from: "Mon-Fri 07:30", for: 9h30m }] }
begins: Mon 08:00
ends: Mon 07:00
expect:
  - { warned: [stays_on_daily], of: [202] }
  - { from: "Tue 00:00", at_most: { notices: 1 } }
