# At night all VMs are gathered on host1. At two one of them grows: the cheaper host is woken, and sleeps again when
# there has been room for an hour.
home: reference
hosts: [{ name: host3, state: on }]
guests:
  - { vmid: 401, kind: vm, name: vm401, host: host3, memory_mib: 12288, disks: [{ storage: nas }] }
  - { vmid: 402, kind: vm, name: vm402, host: host2, memory_mib: 3072, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  policies:
    - { name: day, hosts: [host2, host3], run: [{ from: "0 8 * * *", for: 12h }] }
    - { name: overflow, hosts: [host2], when_full: { hosts: [host1], memory: 85% } }
begins: Mon 07:30
events:
  - { at: "Mon 07:35", load: { guest: 401, memory: 30% } }
  - { at: "Tue 02:00", load: { guest: 401, memory: 100% } }
  - { at: "Tue 04:00", load: { guest: 401, memory: 30% } }
ends: Tue 07:30
expect:
  - { from: "Mon 21:00", until: "Tue 02:04", off: [host2, host3], running: { 401: host1, 402: host1 } }
  - { from: "Tue 02:15", until: "Tue 04:30", on: [host2], off: [host3], running: [101, 401, 402] }
  - { from: "Tue 05:30", off: [host2, host3], running: [101, 401, 402] }
