# PVE reaches the machine at an address that spot.yaml does not have.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host3, state: off }]
machines: [{ name: filer, state: off, mac: "a8:a1:59:00:00:09" }]
storages: [{ name: tank, kind: nfs, shared: true, served_by: filer, server: 192.168.1.99 }]
guests:
  - { vmid: 210, kind: vm, name: truenas, host: host2, onboot: true, disks: [{ storage: local-lvm }] }
  - { vmid: 110, kind: vm, name: photos, host: host1, disks: [{ storage: local-lvm }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
    filer: { tier: high, mac: "a8:a1:59:00:00:09", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies:
    - { name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }
    - { name: films, hosts: [filer], run: [{ from: "17:00", to: "20:00" }] }
begins: Mon 18:00
ends: Mon 20:30
expect:
  - { from: "Mon 18:01", until: "Mon 20:00", at_most: { notices: 0 } }
  - { from: "Mon 20:02", warned: [storage_lost] }
