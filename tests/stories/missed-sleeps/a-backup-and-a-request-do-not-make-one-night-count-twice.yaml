# A backup and a request interrupt each wait. The warning still comes a day after the sleep was first due, and no
# earlier.
home: pair
hosts: [{ name: host2, state: off }]
storages: [{ name: local-lvm, kind: lvmthin }]
guests:
  - { vmid: 200, kind: vm, name: valheim, cores: 2, host: host2, state: stopped, onboot: true, disks: [{ storage: local-lvm }] }
backups: [{ id: nightly, schedule: "03:00", storage: local, vmid: "200", lasts: 15m }]
policy:
  timezone: Europe/Berlin
  quorum: { qnetd: outside }
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
  guests:
    - { match: { any: true }, otherwise: shutdown }
  policies:
    - { name: hours, hosts: [host2], run: [{ from: "22:00", to: "23:00" }] }
    - { name: backups, hosts: [host2], for_backups: { storage: local } }
begins: Mon 21:30
events:
  - { at: "Mon 22:10", load: { guest: 200, cpu: 50% } }
  - { at: "Tue 00:30", up: host2, for: 30m }
  - { at: "Wed 00:30", up: host2, for: 30m }
ends: Wed 06:00
expect:
  - { from: "Tue 22:55", until: "Tue 23:30", warned: [stays_on_daily], of: [host2] }
