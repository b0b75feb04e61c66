# Container 201 is replicated to host1 and has an unused volume on the same storage.
# PVE replicates that volume too, so the container moves and host2 sleeps.
home: reference
hosts: [{ name: host2, state: on }, { name: host3, state: off }]
storages: [{ name: local-zfs, kind: zfspool }]
guests:
  - vmid: 201
    kind: ct
    name: media
    host: host2
    disks: [{ storage: local-zfs }]
    replicated_to: [host1]
    config: { unused0: "local-zfs:subvol-201-disk-1" }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [201] }, prefer: [host2, host1], restart: true }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "08:00", for: 10h }] }
begins: Mon 17:00
ends: Mon 18:35
expect:
  - { at: "Mon 18:30", running: { 201: host1 }, off: [host2] }
