# The host is on for another guest, long before the job that needs its unidentified backup server.
home: single
storages: [{ name: safe, kind: pbs, content: backup, shared: true, served_by_guest: 150, mac_unseen: true }]
guests: [{ vmid: 150, kind: ct, name: keeper, host: host1, disks: [{ storage: local-lvm }] }]
backups: [{ id: late, schedule: "01:30", storage: safe, vmid: "100", lasts: 10m }]
policy:
  timezone: Europe/Berlin
  hosts: { host1: { tier: medium, mac: "a8:a1:59:00:00:01" } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: afternoons, hosts: [host1], run: [{ from: "13:00", to: "19:00" }] }]
begins: Wed 14:00
events: [{ at: "Thu 00:30", up: 101, for: 90m }]
ends: Fri 05:00
expect:
  - { from: "Thu 01:00", until: "Thu 03:00", backed_up: [100] }
  - { from: "Fri 01:00", until: "Fri 03:00", backed_up: [100] }
  - { from: "Fri 03:30", off: [host1] }
  - { warned: [storage_lost] }
