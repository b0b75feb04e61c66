# host2 has no hours. Every evening a game outlasts its request, somebody asks again, and host2 goes off by itself later.
home: pair
hosts: [{ name: host2, state: off }]
storages: [{ name: local-lvm, kind: lvmthin }]
guests:
  - { vmid: 200, kind: vm, name: games, cores: 2, host: host2, state: stopped, onboot: true, disks: [{ storage: local-lvm }] }
policy:
  timezone: Europe/Berlin
  quorum: { qnetd: outside }
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
  guests:
    - { match: { any: true }, otherwise: shutdown, in_use: wait }
begins: Mon 17:45
events:
  - { at: "Mon 18:00", up: host2, for: 1h }
  - { at: "Mon 18:15", load: { guest: 200, cpu: 50% } }
  - { at: "Mon 21:00", up: host2, for: 1h }
  - { at: "Mon 23:00", load: { guest: 200, cpu: 1% } }
  - { at: "Tue 18:00", up: host2, for: 1h }
  - { at: "Tue 18:15", load: { guest: 200, cpu: 50% } }
  - { at: "Tue 21:00", up: host2, for: 1h }
  - { at: "Tue 23:00", load: { guest: 200, cpu: 1% } }
  - { at: "Wed 18:00", up: host2, for: 1h }
  - { at: "Wed 18:15", load: { guest: 200, cpu: 50% } }
  - { at: "Wed 21:00", up: host2, for: 1h }
  - { at: "Wed 23:00", load: { guest: 200, cpu: 1% } }
ends: Thu 00:00
expect:
  - { at: "Wed 22:55", running: [200] }
  - { at: "Wed 23:45", off: [host2] }
  - { from: "Mon 17:45", at_most: { notices: 0 } }
