# `at_most: 2h` excuses the first night. Three more waits run to that limit, so the warning comes in the fourth.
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
    - { match: { any: true }, otherwise: shutdown, in_use: { at_most: 2h } }
  policies:
    - { name: hours, hosts: [host2], run: [{ from: "22:00", to: "23:00" }] }
begins: Mon 21:30
events:
  - { at: "Mon 22:10", load: { guest: 200, cpu: 18% } }
ends: Fri 02:00
expect:
  - { from: "Fri 00:55", warned: [stays_on_daily], of: [host2] }
  - { warned: [goes_off] }
