# host3 is backed up on Tuesday and not used again, so Wednesday's run would not have woken it anyway.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: off }, { name: host3, state: off }]
guests: [{ vmid: 301, kind: vm, name: games, host: host3, onboot: true, disks: [{ storage: local-lvm }] }]
backups: [{ id: nightly, schedule: "03:00", storage: local, vmid: "301", lasts: 10m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { any: true }, otherwise: shutdown }]
begins: Mon 12:00
events:
  - { at: "Mon 18:00", up: host3, for: 2h }
  - { at: "Mon 22:30", down: host3, from: "Tue 16:00", for: 2d }
ends: Wed 06:00
expect:
  - { from: "Tue 02:00", until: "Tue 05:00", backed_up: [301] }
  - { from: "Mon 22:00", at_most: { notices: 0 } }
  - { warned: [goes_off], of: [host3] }
