# No running guest has a disk on the storage, so its server sleeps.
home: stock
hosts: [{ name: host1, votes: 3 }]
storages: [{ name: tank, kind: nfs, shared: true, served_by_guest: 210 }]
guests:
  - { vmid: 210, kind: vm, name: truenas, host: host2, onboot: true, disks: [{ storage: local-lvm }] }
  - { vmid: 110, kind: vm, name: photos, host: host1, disks: [{ storage: local-lvm }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown, in_use: wait }]
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 18:00
ends: Tue 01:00
expect:
  - { from: "Mon 23:30", off: [host2] }
