# A replication runs for half of every minute. The migration and the power-off each find a gap between two runs.
home: reference
hosts:
  - { name: host2, state: off, boot_seconds: 60 }
storages:
  - { name: local, content: "iso,vztmpl,backup" }
  - { name: zfs, kind: zfspool, shared: false }
guests:
  - { vmid: 202, kind: vm, name: minecraft, host: host1, memory_mib: 4096, disks: [{ storage: zfs, gib: 16 }], replicated_to: [host2] }
  - { vmid: 201, kind: ct, name: jellyfin, host: host2, state: stopped, onboot: true, disks: [{ storage: zfs, gib: 8 }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { name: minecraft }, prefer: [host2, host1], otherwise: shutdown, in_use: wait }
    - { match: { any: true }, otherwise: shutdown, in_use: wait }
  policies:
    - { name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }
begins: Mon 16:00
events:
  - { at: "Mon 22:58:00", replicate: { guest: 202, to: host1, for: 30s } }
  - { at: "Mon 22:59:00", replicate: { guest: 202, to: host1, for: 30s } }
  - { at: "Mon 23:00:00", replicate: { guest: 202, to: host1, for: 30s } }
  - { at: "Mon 23:01:00", replicate: { guest: 202, to: host1, for: 30s } }
  - { at: "Mon 23:02:00", replicate: { guest: 202, to: host1, for: 30s } }
  - { at: "Mon 23:03:00", replicate: { guest: 202, to: host1, for: 30s } }
  - { at: "Mon 23:04:00", replicate: { guest: 202, to: host1, for: 30s } }
  - { at: "Mon 23:05:00", replicate: { guest: 202, to: host1, for: 30s } }
  - { at: "Mon 23:06:00", replicate: { guest: 202, to: host1, for: 30s } }
  - { at: "Mon 23:07:00", replicate: { guest: 202, to: host1, for: 30s } }
  - { at: "Mon 23:08:00", replicate: { guest: 202, to: host1, for: 30s } }
  - { at: "Mon 23:09:00", replicate: { guest: 202, to: host1, for: 30s } }
  - { at: "Mon 23:10:00", replicate: { guest: 202, to: host1, for: 30s } }
  - { at: "Mon 23:11:00", replicate: { guest: 202, to: host1, for: 30s } }
  - { at: "Mon 23:12:00", replicate: { guest: 202, to: host1, for: 30s } }
  - { at: "Mon 23:13:00", replicate: { guest: 202, to: host1, for: 30s } }
  - { at: "Mon 23:14:00", replicate: { guest: 202, to: host1, for: 30s } }
  - { at: "Mon 23:15:00", replicate: { guest: 202, to: host1, for: 30s } }
  - { at: "Mon 23:16:00", replicate: { guest: 202, to: host1, for: 30s } }
  - { at: "Mon 23:17:00", replicate: { guest: 202, to: host1, for: 30s } }
  - { at: "Mon 23:18:00", replicate: { guest: 202, to: host1, for: 30s } }
  - { at: "Mon 23:19:00", replicate: { guest: 202, to: host1, for: 30s } }
  - { at: "Mon 23:20:00", replicate: { guest: 202, to: host1, for: 30s } }
  - { at: "Mon 23:21:00", replicate: { guest: 202, to: host1, for: 30s } }
  - { at: "Mon 23:22:00", replicate: { guest: 202, to: host1, for: 30s } }
  - { at: "Mon 23:23:00", replicate: { guest: 202, to: host1, for: 30s } }
  - { at: "Mon 23:24:00", replicate: { guest: 202, to: host1, for: 30s } }
ends: Mon 23:30
expect:
  - { at: "Mon 23:10", off: [host2], running: { 202: host1 } }
  - { from: "Mon 22:50", at_most: { starts: 0, moves: 1, shutdowns: 1 }, of: [201, 202] }
