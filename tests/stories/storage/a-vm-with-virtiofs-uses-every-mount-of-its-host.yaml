# The configuration of a VM does not show where its `virtiofs` directory lies, so the server of its host's share stays on.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: on }, { name: host3, state: off }]
storages: [{ name: tank, kind: nfs, shared: true, served_by: host2 }]
guests:
  - { vmid: 110, kind: vm, name: photos, host: host1, disks: [{ storage: local-lvm }], config: { virtiofs0: photos } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 18:00
ends: Mon 23:30
expect: [{ on: [host2] }]
