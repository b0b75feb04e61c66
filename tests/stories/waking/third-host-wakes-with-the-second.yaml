# host2 helps when host1 is full, and host3 when both are. While host2 is only starting, host3 waits for it, and then
# host2 has room.
home: reference
hosts: [{ name: host2, state: off }]
guests:
  - { vmid: 110, kind: vm, name: photos, host: host1, memory_mib: 14336, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  policies:
    - { name: first, hosts: [host2], when_full: { hosts: [host1], memory: 80% } }
    - { name: second, hosts: [host3], when_full: { hosts: [host1, host2], memory: 80% } }
begins: Mon 09:00
ends: Mon 12:00
expect:
  - { at: "Mon 09:20", on: [host2] }
  - { off: [host3] }
