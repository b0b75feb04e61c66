# The owner knows that the server is never idle.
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
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
  guests:
    - { match: { any: true }, otherwise: shutdown, in_use: wait }
  policies:
    - { name: hours, hosts: [host2], run: [{ from: "06:00", to: "01:00" }] }
  accept: [{ problem: stays_on_daily, of: host2 }]
begins: Mon 21:30
events:
  - { at: "Mon 21:50", load: { guest: 200, cpu: 50% } }
ends: Thu 07:00
expect:
  - { from: "Mon 21:45", on: [host2], at_most: { notices: 0 } }
