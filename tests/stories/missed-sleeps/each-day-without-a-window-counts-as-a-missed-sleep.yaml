# host2 has hours only on Mondays, and its `idle` waits for a busy guest. After a day without a window the owner is
# told.
home: pair
hosts: [{ name: host2, state: off }]
storages: [{ name: local-lvm, kind: lvmthin }]
guests:
  - { vmid: 200, kind: vm, name: valheim, cores: 2, host: host2, state: stopped, onboot: true, disks: [{ storage: local-lvm }] }
policy:
  timezone: Europe/Berlin
  quorum: { qnetd: outside }
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, idle: { below: 10%, for: 30m } }
  guests:
    - { match: { any: true }, otherwise: shutdown }
  policies:
    - { name: hours, hosts: [host2], run: [{ from: "Mon 22:00", for: 1h }] }
begins: Mon 21:30
events:
  - { at: "Mon 22:10", load: { guest: 200, cpu: 50% } }
ends: Wed 00:00
expect:
  - { from: "Mon 21:30", until: "Tue 22:55", at_most: { notices: 0 } }
  - { from: "Tue 22:55", warned: [stays_on_daily], of: [host2] }
