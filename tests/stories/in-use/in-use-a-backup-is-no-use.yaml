# The load of a backup begins no use, so the host sleeps when spot has watched for six minutes after it.
home: pair
guests:
  - { vmid: 103, kind: ct, name: jellyfin, host: host2, memory_mib: 512, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  quorum: { qnetd: outside }
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
  guests:
    - { match: { name: jellyfin }, prefer: [host2], otherwise: shutdown, in_use: wait }
  policies:
    - { name: evening, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }
begins: Fri 22:10
events:
  - { at: "Fri 22:50", backup: { host: host2, guests: [103], for: 20m } }
  - { at: "Fri 22:50:30", load: { guest: 103, cpu: 60%, disk: 80 MB/s } }
  - { at: "Fri 23:09:50", load: { guest: 103, cpu: 1%, disk: 0 MB/s } }
ends: Fri 23:31
expect:
  - { from: "Fri 23:21", off: [host2] }
