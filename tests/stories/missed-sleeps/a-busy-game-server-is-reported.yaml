# An empty game server takes a whole core of its two, so its host never sleeps. The owner is warned after a day, and not
# again in the following nights.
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
    - { match: { any: true }, otherwise: shutdown }
  policies: [{ name: hours, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 16:00
events:
  - { at: "Mon 17:10", load: { guest: 200, cpu: 50% } }
ends: Fri 06:00
expect:
  - { from: "Mon 17:10", running: [200] }
  - { from: "Tue 22:55", until: "Tue 23:30", warned: [stays_on_daily], of: [host2] }
