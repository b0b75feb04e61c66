# Three VMs on host2 have their disks on the host itself.
# The first disk is replicated to host1, and the VM moves to its copy. The second VM may take its disk along
# (`local_disks: move`). The third disk is not replicated, so that VM stays, and host2 stays on. The owner is notified.
# At eight he lets that VM take its disk along, too, and host2 sleeps.
home: reference
storages:
  - { name: local-zfs, kind: zfspool }
guests:
  - { vmid: 111, kind: vm, name: wiki, host: host2, memory_mib: 1024, tags: [home], disks: [{ storage: local-zfs, gib: 4 }], replicated_to: [host1] }
  - { vmid: 112, kind: vm, name: db, host: host2, memory_mib: 1024, tags: [free], disks: [{ storage: local-zfs, gib: 4 }] }
  - { vmid: 113, kind: vm, name: mail, host: host2, memory_mib: 1024, tags: [home], disks: [{ storage: local-zfs, gib: 4 }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { tag: free }, prefer: [host2, host1], local_disks: move }
    - { match: { tag: home }, prefer: [host2, host1] }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events:
  - at: "Mon 20:00"
    policy:
      guests:
        - { match: { tag: home }, prefer: [host2, host1], local_disks: move }
        - { match: { tag: free }, prefer: [host2, host1], local_disks: move }
        - { match: { any: true }, pinned: true }
ends: Mon 22:00
expect:
  - { running: [111, 112, 113] }
  - { from: "Mon 18:00", until: "Mon 19:59", on: [host2], running: { 113: host2 } }
  - { at: "Mon 19:00", told: [113] }
  - { at: "Mon 21:15", off: [host2], running: { 111: host1, 112: host1, 113: host1 } }
