# builder keeps host3 on through the holiday, so each backup runs. After the first night, none is announced as missed.
home: stock
hosts:
  - { name: host1, votes: 3, cores: 4, memory_gib: 32 }
  - { name: host2, cores: 8 }
  - { name: host3, cores: 24, state: on }
storages: [{ name: local-zfs, kind: zfspool, content: "images,rootdir" }]
guests:
  - { vmid: 103, host: host1 }
  - { vmid: 202, kind: vm, name: builder, host: host2, memory_mib: 8192, cores: 8, replicated_to: [host1, host3], disks: [{ storage: local-zfs, gib: 80 }] }
  - { vmid: 300, kind: vm, name: ollama, host: host3, onboot: true, hostpci: ["0000:01:00.0"], disks: [{ storage: local-zfs }] }
policy:
  guests: [{ match: { vmid: [300] }, otherwise: shutdown }]
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: medium, mac: "a8:a1:59:00:00:03" }
  policies:
    - { name: gpu-in-use, hosts: [host3], run: [{ from: "Wed,Fri,Sat 19:00", for: 6h }] }
    - { name: work-in-use, hosts: [host2], run: [{ from: "Mon-Fri 07:30", for: 9h30m }] }
backups: [{ id: nightly, schedule: "03:00", storage: local, all: 1, lasts: 15m }]
begins: Wed 12:00
events:
  - { at: "Thu 02:00", down: [host2, host3], from: "Thu 12:00", for: 5d, yes: true }
  - { at: "Thu 09:00", up: host3 }
ends: Sun 12:00
expect:
  - { from: "Fri 12:00", until: "Sun 12:00", at_most: { notices: 0 } }
  - { warned: [backup_held_off, stays_on], of: [host3] }
