# Two waits run to their limit, the third night is quiet, and two more waits do the same. That is no warning.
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
    - { name: hours, hosts: [host2], run: [{ from: "22:00", to: "23:00" }] }
begins: Mon 21:30
events:
  - { at: "Mon 22:10", load: { guest: 200, cpu: 18% } }
  - { at: "Wed 22:30", load: { guest: 200, cpu: 1% } }
  - { at: "Thu 22:30", load: { guest: 200, cpu: 18% } }
ends: Sat 06:00
expect:
  - { at: "Wed 23:15", off: [host2] }
  - { warned: [goes_off] }
