# A VM that moved off host2 last night and back this morning is stopped by its owner. It stays off.
home: reference
hosts: [{ name: host1, memory_gib: 32 }, { name: host2, memory_gib: 64, state: off }, { name: host3, memory_gib: 64, state: off }]
guests:
  - { vmid: 130, kind: vm, name: desk, host: host1, memory_mib: 4096, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [130] }, prefer: [host2, host1] }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:00
events:
  - { at: "Tue 16:00", stop_guest: 130 }
ends: Tue 17:00
expect:
  - { from: "Tue 16:01", stopped: [130] }
