# host2 has slept since noon. At eight the VM of host3 finds no room on host1, so host2 is woken, carries it through the
# night, and sleeps again when it has returned.
home: reference
hosts: [{ name: host3, state: on }]
guests:
  - { vmid: 401, kind: vm, name: vm401, host: host3, memory_mib: 20480, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  policies:
    - { name: morning, hosts: [host2], run: [{ from: "0 8 * * Mon", for: 4h }] }
    - { name: day, hosts: [host3], run: [{ from: "0 8 * * *", for: 12h }] }
begins: Mon 07:30
ends: Wed 07:00
expect:
  - { from: "Mon 13:00", until: "Mon 20:00", off: [host2] }
  - { from: "Mon 20:30", until: "Tue 07:30", off: [host3], running: { 401: host2 } }
  - { from: "Tue 09:00", until: "Tue 19:59", off: [host2], running: { 401: host3 } }
  - { from: "Tue 20:30", off: [host3], running: { 401: host2 } }
  - { at_most: { moves: 3 } }
