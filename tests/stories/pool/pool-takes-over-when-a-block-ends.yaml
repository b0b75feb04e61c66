# A pinned VM holds host3 until eight. After that only a VM is left there that fits on host2, so host2 replaces host3.
home: reference
hosts: [{ name: host1, memory_gib: 16 }, { name: host2, state: on, memory_gib: 32 }, { name: host3, state: on, memory_gib: 64 }]
guests:
  - { vmid: 401, kind: vm, name: vm401, host: host3, memory_mib: 4096, disks: [{ storage: nas, gib: 8 }] }
  - { vmid: 402, kind: vm, name: vm402, host: host3, memory_mib: 20480, disks: [{ storage: nas, gib: 8 }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [401] }, pinned: true }
  policies:
    - { name: day, hosts: [host3], run: [{ from: "0 8 * * *", for: 10h }] }
    - { name: am, hosts: [host2], run: [{ from: "0 8 * * *", for: 4h }] }
begins: Mon 07:30
events:
  - { at: "Mon 20:00", stop_guest: 401 }
ends: Tue 07:00
expect:
  - { from: "Mon 21:00", until: "Tue 07:00", off: [host3] }
