# A backup of the NAS VM is restored under another number as a test, and so has the same name. The original runs and meets
# the need. The copy, which nobody has ever started, stays off.
home: reference
hosts:
  - { name: host2, state: on }
  - { name: host3, state: off }
storages:
  - { name: local-lvm, kind: lvmthin, shared: false }
guests:
  - { vmid: 110, kind: vm, name: truenas, host: host2, memory_mib: 2048, disks: [{ storage: local-lvm, gib: 16 }] }
  - { vmid: 111, kind: ct, name: jellyfin, host: host2, memory_mib: 2048, disks: [{ storage: local-lvm, gib: 16 }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { name: truenas }, otherwise: shutdown }
    - { match: { name: jellyfin }, otherwise: shutdown, needs: [truenas] }
  policies:
    - { name: daily, hosts: [host2], run: [{ from: "15:00", to: "20:00" }] }
begins: Mon 15:00
events:
  - { at: "Mon 15:20", create_guest: { vmid: 910, kind: vm, name: truenas, host: host2, memory_mib: 2048, disks: [{ storage: local-lvm, gib: 16 }], state: stopped, lock: create } }
  - { at: "Mon 15:35", unlock_guest: 910 }
ends: Mon 16:00
expect:
  - { from: "Mon 15:21", running: [110, 111], stopped: [910] }
  - { at: "Mon 15:50", told: [910] }
