# The backup of host1 hides the whole hour of the history of host2.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: off }, { name: host3, state: off }]
guests:
  - { vmid: 201, kind: vm, name: docker, host: host2, cores: 4, onboot: true, disks: [{ storage: local-lvm }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: hours, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 16:00
events:
  - { at: "Mon 22:00", load: { host: host2, network: 900 kB/s } }
  - { at: "Mon 23:05", backup: { host: host1, guests: [100], for: 90m } }
  - { at: "Tue 00:50", load: { host: host2, network: 20 kB/s } }
ends: Tue 02:00
expect:
  - { from: "Mon 22:00", until: "Tue 00:50", on: [host2], running: [201] }
  - { from: "Tue 01:30", off: [host2] }
