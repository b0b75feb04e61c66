# The backup server is a VM of host3 in another VLAN, and host1 backs up to it.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: off }, { name: host3, state: off }]
storages: [{ name: safe, kind: pbs, content: backup, shared: true, served_by_guest: 355, mac_unseen: true }]
guests: [{ vmid: 355, kind: vm, name: keeper, host: host3, onboot: true, disks: [{ storage: local-lvm }] }]
backups: [{ id: small-hours, schedule: "01:45", storage: safe, vmid: "102", lasts: 10m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: noon, hosts: [host3], run: [{ from: "11:00", to: "15:00" }] }]
begins: Thu 10:00
ends: Sat 05:00
expect:
  - { from: "Sat 01:15", until: "Sat 03:00", backed_up: [102] }
  - { at: "Sat 04:30", off: [host3] }
  - { warned: [storage_lost] }
