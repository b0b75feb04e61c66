# host3 boots while the server of its mount is booked to be off. The container would start on an
# empty directory.
home: stock
hosts:
  - { name: host1, votes: 3 }
  - { name: host2, state: on }
  - { name: host3, state: on, mounts: [{ path: /mnt/films, served_by: host2 }] }
guests:
  - { vmid: 310, kind: ct, name: player, host: host3, disks: [{ storage: local-lvm }], config: { mp0: "/mnt/films,mp=/films" } }
  - { vmid: 311, kind: ct, name: notes, host: host3, disks: [{ storage: local-lvm }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: mornings, hosts: [host3], run: [{ from: "08:00", to: "12:00" }] }]
begins: Thu 09:00
events:
  - { at: "Thu 20:00", down: host2, for: 16h, yes: true }
ends: Fri 09:30
expect:
  - { from: "Fri 08:10", on: [host3], off: [host2], running: [311], stopped: [310] }
  - { warned_of: [310] }
