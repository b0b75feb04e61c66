# host2 carries two VMs for which host1 has no room. When one of them is shut down at night, the other moves, and host2
# sleeps on the votes of the QDevice.
home: pair
guests:
  - { vmid: 401, kind: vm, name: vm401, host: host2, memory_mib: 10240, disks: [{ storage: nas }] }
  - { vmid: 402, kind: vm, name: vm402, host: host2, memory_mib: 10240, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
  quorum: { qnetd: outside }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "0 8 * * *", for: 12h }] }
begins: Mon 07:30
events:
  - { at: "Mon 23:00", stop_guest: 402 }
ends: Tue 07:00
expect:
  - { from: "Mon 08:00", until: "Mon 23:05", running: { 401: host2 } }
  - { from: "Mon 23:45", off: [host2], running: { 401: host1 }, stopped: [402] }
  - { at_most: { moves: 1, seconds_without_quorum: 0 } }
