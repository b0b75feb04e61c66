# The NAS is down for two nights, and the job fails on host1 and on host2. One notification names both, and the second
# night repeats nothing.
home: stock
hosts:
  - { name: host1, votes: 3 }
storages:
  - { name: synology, kind: nfs, shared: true, content: backup }
backups:
  - { id: nightly, schedule: "03:00", storage: synology, all: 1, lasts: 10m }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low, watts: 12 }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, watts: 40 }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, watts: 110 }
  guests:
    - { match: { any: true }, otherwise: shutdown }
  policies:
    - { name: backups, hosts: [host2], for_backups: { storage: synology, before: 5m } }
begins: Mon 21:00
events:
  - { at: "Tue 02:40", storage: { storage: synology, active: false } }
  - { at: "Tue 03:15", storage: { storage: synology, active: true } }
  - { at: "Wed 02:40", storage: { storage: synology, active: false } }
  - { at: "Wed 03:15", storage: { storage: synology, active: true } }
ends: Thu 05:00
expect:
  - { from: "Tue 03:00", until: "Tue 05:00", warned_of: [host1, host2] }
  - { from: "Tue 03:00", until: "Thu 03:00", at_most: { notices: 1 } }
  - { from: "Thu 03:00", over: [host1, host2] }
