# PVE's own SSH session for a replication looks like a login. It changes nothing that needs a backup.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: off }, { name: host3, state: off }]
guests: [{ vmid: 300, kind: vm, name: files, host: host3, onboot: true, disks: [{ storage: local-lvm }] }]
backups: [{ id: nightly, schedule: "03:00", storage: local, vmid: "300", lasts: 20m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { any: true }, otherwise: shutdown }]
begins: Tue 01:00
events:
  - { at: "Tue 03:19", login: host3 }
  - { at: "Tue 03:28", logout: host3 }
ends: Wed 04:00
expect:
  - { from: "Tue 02:30", until: "Tue 04:00", backed_up: [300] }
  - { from: "Tue 04:00", off: [host3] }
