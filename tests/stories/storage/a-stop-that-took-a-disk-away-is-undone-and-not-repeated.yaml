# The disk of a running VM vanished when a guest was stopped, so that guest is started again and runs through the next night.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: on }, { name: host3, state: off }]
storages: [{ name: tank, kind: nfs, shared: true, served_by_guest: 210, mac_unseen: true }]
guests:
  - { vmid: 210, kind: vm, name: debian, host: host2, onboot: true, disks: [{ storage: local-lvm }] }
  - { vmid: 110, kind: vm, name: photos, host: host1, disks: [{ storage: tank }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { any: true }, otherwise: shutdown, in_use: wait }]
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 18:00
ends: Wed 00:30
expect:
  - { from: "Mon 23:30", until: "Tue 16:00", running: [210] }
  - { from: "Tue 22:00", running: [210] }
  - { until: "Mon 23:15", warned: [storage_lost] }
  - { from: "Mon 23:30", at_most: { notices: 0 } }
