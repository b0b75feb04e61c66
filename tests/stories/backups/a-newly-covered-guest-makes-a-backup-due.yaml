# host2 is backed up on Tuesday and stays off. On Wednesday the configuration of another guest is moved there.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: off }, { name: host3, state: off }]
guests: [{ vmid: 201, kind: vm, name: games, host: host2, state: stopped, disks: [{ storage: local-lvm }] }]
backups: [{ id: nightly, schedule: "03:00", storage: local, all: 1, lasts: 10m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
begins: Mon 20:00
events:
  - { at: "Wed 12:00", create_guest: { vmid: 202, kind: ct, name: notes, host: host2, state: stopped, disks: [{ storage: local-lvm }] } }
ends: Fri 05:00
expect:
  - { from: "Tue 02:30", until: "Tue 04:00", backed_up: [201] }
  - { from: "Tue 05:00", until: "Thu 02:30", off: [host2] }
  - { from: "Thu 02:30", until: "Thu 04:00", backed_up: [202] }
  - { from: "Thu 05:00", off: [host2] }
