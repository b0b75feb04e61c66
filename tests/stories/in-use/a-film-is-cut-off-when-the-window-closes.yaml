# The window of host2 closes at 23:00, and a film plays from 21:45 to 23:40. With `in_use: wait` the window holds in full,
# and Jellyfin keeps its host on until it is quiet again.
home: pair
storages: [{ name: local-lvm, kind: lvmthin }]
guests:
  - { vmid: 103, kind: ct, name: jellyfin, host: host2, onboot: true, disks: [{ storage: local-lvm }] }
policy:
  timezone: Europe/Berlin
  quorum: { qnetd: outside }
  hosts:
    host1: { tier: low, watts: 12 }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, watts: 60 }
  guests:
    - { match: { name: jellyfin }, prefer: [host2], otherwise: shutdown, in_use: wait }
  policies:
    - { name: evening, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }
begins: Fri 16:50
events:
  - { at: "Fri 21:45", load: { guest: 103, cpu: 45%, network: 3 MB/s } }
  - { at: "Fri 23:40", load: { guest: 103, cpu: 1%, network: 0 MB/s } }
ends: Sat 01:00
expect:
  - { from: "Fri 17:00", until: "Fri 23:40", running: [103] }
  - { at: "Fri 23:59", running: [103] }
  - { from: "Sat 00:05", off: [host2] }
