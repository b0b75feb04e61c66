# The NAS is on holiday after host3 was used. host3 is not woken in vain, and is backed up once the NAS is back.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: on }, { name: host3, state: off }]
storages: [{ name: tank, kind: nfs, content: backup, shared: true, served_by_guest: 210 }]
guests:
  - { vmid: 210, kind: vm, name: truenas, host: host2, onboot: true, disks: [{ storage: local-lvm }] }
  - { vmid: 301, kind: vm, name: games, host: host3, onboot: true, disks: [{ storage: local-lvm }] }
backups: [{ id: nightly, schedule: "03:00", storage: tank, all: 1, exclude: "210", lasts: 15m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Tue 17:30
events:
  - { at: "Tue 18:00", up: host3, for: 1h }
  - { at: "Tue 21:00", down: host2, for: 2d, yes: true }
ends: Fri 05:00
expect:
  - { from: "Tue 20:00", until: "Fri 02:30", off: [host3] }
  - { from: "Fri 02:30", until: "Fri 04:00", backed_up: [301] }
  - { warned_of: [host2, host3] }
