# The storage is not mounted below /mnt/pve. A container has a bind mount below its `path`, so its server stays on.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: on }, { name: host3, state: off }]
storages: [{ name: tank, kind: nfs, shared: true, served_by: host2, path: /mnt/films }]
guests:
  - { vmid: 111, kind: ct, name: films, host: host1, disks: [{ storage: local-lvm }], config: { mp0: "/mnt/films/library,mp=/media" } }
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
