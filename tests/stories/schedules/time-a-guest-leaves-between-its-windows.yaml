# The children's server is stopped when its host goes off. It leaves with the other VM, although there is only just room
# for both, and starts on time the next day.
home: reference
hosts: [{ name: host1, memory_gib: 16 }, { name: host2, state: on, memory_gib: 32 }, { name: host3, state: off, memory_gib: 64 }]
guests:
  - { vmid: 170, kind: vm, name: vm170, host: host2, memory_mib: 3072, disks: [{ storage: nas, gib: 8 }], state: stopped, tags: [kids] }
  - { vmid: 401, kind: vm, name: vm401, host: host2, memory_mib: 3072, disks: [{ storage: nas, gib: 8 }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { tag: kids }, run: [{ from: "0 14 * * *", to: "0 20 * * *" }] }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "0 8 * * Mon", for: 14h }] }
begins: Mon 07:30
ends: Tue 21:00
expect:
  - { from: "Tue 14:05", until: "Tue 19:59", running: [170] }
