# Three waits run to their `at_most`, which excuses the first. The fourth night is quiet, and three more waits do the
# same. That is no `stays_on_daily`.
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
    - { match: { any: true }, otherwise: shutdown, in_use: { at_most: 6h } }
  policies:
    - { name: hours, hosts: [host2], run: [{ from: "22:00", to: "23:00" }] }
begins: Mon 21:30
events:
  - { at: "Mon 22:10", load: { guest: 200, cpu: 18% } }
  - { at: "Thu 22:30", load: { guest: 200, cpu: 1% } }
  - { at: "Fri 22:30", load: { guest: 200, cpu: 18% } }
ends: Mon 06:00
expect:
  - { at: "Thu 23:15", off: [host2] }
  - { warned: [goes_off], of: [200] }
