# A VM with a local disk keeps the expensive host3 on. Since that is on anyway, it takes the VM of host2 for which host1
# has no room, and host2 sleeps.
home: reference
hosts: [{ name: host3, state: on }]
storages: [{ name: local-lvm, kind: lvmthin }]
guests:
  - { vmid: 401, kind: vm, name: vm401, host: host2, memory_mib: 20480, disks: [{ storage: nas }] }
  - { vmid: 402, kind: vm, name: vm402, host: host3, memory_mib: 2048, disks: [{ storage: local-lvm }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  policies:
    - { name: day, hosts: [host2, host3], run: [{ from: "0 8 * * *", for: 12h }] }
begins: Mon 07:30
ends: Tue 10:00
expect:
  - { from: "Mon 21:00", until: "Tue 07:30", off: [host2], running: { 401: host3, 402: host3 } }
  - { at: "Tue 09:00", running: { 401: host2 } }
  - { at_most: { moves: 2 } }
  - { warned: [stays_on], of: [host3] }
