# The empty server takes 18 %, and on Thursday people play until 01:00. A wait that gives up on a guest that was never idle, or `in_use: ignore`, would end the game at 23:00.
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
  - { at: "Mon 17:10", load: { guest: 200, cpu: 18% } }
  - { at: "Thu 20:00", load: { guest: 200, cpu: 50%, network: 120 kB/s } }
  - { at: "Fri 01:00", load: { guest: 200, cpu: 18%, network: 0 kB/s } }
ends: Fri 02:00
expect:
  - { at: "Fri 00:55", running: [200] }
  - { warned: [stays_on_daily], of: [host2] }
