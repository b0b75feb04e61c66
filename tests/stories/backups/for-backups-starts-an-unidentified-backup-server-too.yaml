# The backup server is a VM of the same host, without "Start at boot", and spot has not identified it. When the storage
# is missing, spot starts the guests that it had stopped, whether or not the policy has `for_backups`.
home: single
storages: [{ name: vault, kind: pbs, content: backup, shared: true, served_by_guest: 150, mac_unseen: true }]
guests: [{ vmid: 150, kind: vm, name: keeper, host: host1, disks: [{ storage: local-lvm }] }]
backups: [{ id: nightly, schedule: "04:00", storage: vault, vmid: "100,101", lasts: 20m }]
policy:
  timezone: Europe/Berlin
  hosts: { host1: { tier: medium, mac: "a8:a1:59:00:00:01" } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies:
    - { name: evenings, hosts: [host1], run: [{ from: "17:00", to: "23:00" }] }
    - { name: backups, hosts: [host1], for_backups: { storage: vault } }
begins: Mon 18:00
ends: Wed 08:00
expect:
  - { from: "Tue 03:30", until: "Tue 05:00", backed_up: [100, 101] }
  - { from: "Wed 03:30", until: "Wed 05:00", backed_up: [100, 101] }
  - { at: "Wed 06:00", off: [host1] }
  - { warned: [storage_lost] }
