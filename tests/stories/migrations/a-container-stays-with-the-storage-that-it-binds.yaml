# Container 201 binds a folder of the shared storage films, which host1 does not have.
# It could not start there, so it is not interrupted, and the owner is told why it stays.
home: reference
hosts: [{ name: host2, state: on }, { name: host3, state: off }]
storages: [{ name: films, shared: true, kind: nfs, content: iso, hosts: [host2] }]
guests:
  - vmid: 201
    kind: ct
    name: media
    host: host2
    disks: [{ storage: nas }]
    config: { mp0: "/mnt/pve/films/all,mp=/data,shared=1" }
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
ends: Mon 19:00
expect:
  - { running: { 201: host2 }, at_most: { moves: 0 } }
  - { at: "Mon 18:45", told: [201] }
