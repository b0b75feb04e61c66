# The empty server takes 18 %, and on Thursday people play until 01:00. The server has no history, so it costs the first
# night, until the owner says that this load is idle.
home: pair
hosts: [{ name: host2, state: off }]
storages: [{ name: local-lvm, kind: lvmthin }]
guests:
  - { vmid: 200, kind: vm, name: valheim, cores: 2, host: host2, state: stopped, onboot: true, idle_load: { cpu: 18% }, disks: [{ storage: local-lvm }] }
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
  - { at: "Tue 08:00", learn: 200 }
  - { at: "Thu 20:00", load: { guest: 200, cpu: 50%, network: 120 kB/s } }
  - { at: "Fri 01:00", load: { guest: 200, cpu: 18%, network: 0 kB/s } }
ends: Fri 02:00
expect:
  - { at: "Fri 00:55", running: [200] }
  - { from: "Tue 23:15", until: "Wed 16:30", off: [host2] }
  - { at: "Fri 01:45", off: [host2] }
