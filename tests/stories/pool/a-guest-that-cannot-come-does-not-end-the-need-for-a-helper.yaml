# The search VM fits only on host2. The camera VM prefers host2, but lacks its bridge there.
# That is no reason for host2 to be on, so it stays needed for the search VM, and no power-off is promised.
home: reference
hosts: [{ name: host1, memory_gib: 16, bridges: [vmbr1] }, { name: host2, state: on, memory_gib: 32 }]
guests:
  - { vmid: 131, kind: vm, name: search, host: host2, memory_mib: 20480, disks: [{ storage: nas }] }
  - vmid: 132
    kind: vm
    name: camera
    host: host1
    memory_mib: 256
    disks: [{ storage: nas }]
    config: { net0: "virtio,bridge=vmbr1" }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests:
    - { match: { vmid: [100] }, pinned: true }
    - { match: { vmid: [131, 132] }, prefer: [host2, host1] }
  policies:
    - { name: overflow, hosts: [host2], when_full: { hosts: [host1], memory: 85%, for: 5m } }
begins: Mon 08:00
ends: Mon 12:00
expect:
  - { from: "Mon 08:45", on: [host2], at_most: { moves: 0 } }
  - { at: "Mon 08:45", shown: [guest_cannot_come], of: [132] }
