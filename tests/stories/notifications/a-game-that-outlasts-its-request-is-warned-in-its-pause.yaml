# The request ends at 23:00, and the game goes on. Its pause is announced by a warning too.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: off }, { name: host3, state: off }]
guests:
  - { vmid: 301, kind: vm, name: games, host: host3, cores: 8, disks: [{ storage: local-lvm }], state: stopped }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { any: true }, otherwise: shutdown }]
begins: Mon 18:30
events:
  - { at: "Mon 19:00", up: 301 }
  - { at: "Mon 19:10", load: { guest: 301, cpu: 45%, network: 4 MB/s } }
  - { at: "Tue 00:30", load: { guest: 301, cpu: 4%, network: 3 kB/s } }
ends: Tue 01:30
expect:
  - { until: "Tue 00:30", at_most: { notices: 0 } }
  - { from: "Tue 00:30", until: "Tue 01:00", warned: [goes_off], of: [host3] }
  - { at: "Tue 01:25", off: [host3] }
