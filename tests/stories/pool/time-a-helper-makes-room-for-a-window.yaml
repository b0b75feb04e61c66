# At noon a VM is gathered on host1, where the children's server then finds no room. So host1 counts as full.
home: reference
hosts: [{ name: host1, memory_gib: 16 }, { name: host2, state: on, memory_gib: 32 }, { name: host3, state: off, memory_gib: 64 }]
guests:
  - { vmid: 170, kind: vm, name: vm170, host: host1, memory_mib: 8192, disks: [{ storage: nas, gib: 8 }], state: stopped, tags: [kids] }
  - { vmid: 401, kind: vm, name: vm401, host: host2, memory_mib: 4096, disks: [{ storage: nas, gib: 8 }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { tag: kids }, run: [{ from: "0 14 * * *", to: "0 20 * * *" }] }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "0 8 * * *", for: 4h }] }
    - { name: overflow, hosts: [host2], when_full: { hosts: [host1], memory: 85% } }
begins: Mon 07:30
ends: Tue 22:00
expect:
  - { from: "Mon 14:15", until: "Mon 19:59", running: [170, 401] }
  - { from: "Tue 14:15", until: "Tue 19:59", running: [170, 401] }
  - { from: "Mon 22:00", until: "Tue 07:30", off: [host2, host3] }
