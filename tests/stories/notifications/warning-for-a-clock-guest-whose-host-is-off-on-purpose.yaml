# On a date in `except` the host is off on purpose. Its guest has no `except`, and nobody is warned.
home: reference
hosts: [{ name: host2, state: off }]
storages: [{ name: local-lvm, shared: false, kind: lvmthin }]
guests: [{ vmid: 130, kind: vm, name: work, host: host2, state: stopped, disks: [{ storage: local-lvm, gib: 16 }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [130] }, prefer: [host2], otherwise: shutdown, run: [{ from: "30 8 * * *", for: 9h }] }]
  policies: [{ name: day, hosts: [host2], run: [{ from: "0 8 * * *", for: 10h }], except: ["01-06"] }]
begins: Mon 07:00
events: []
ends: Tue 12:00
expect:
  - { from: "Mon 07:00", at_most: { notices: 0 } }
