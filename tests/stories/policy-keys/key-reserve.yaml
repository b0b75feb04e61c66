# Half of host2's memory is reserved: guests from other hosts cannot use it (`reserve: 50 %`). It has 32 GiB.
# Two VMs of host1 prefer host2. The one with 4 GiB moves there at eight.
# The one with 20 GiB would fit only without the reserve. It stays on host1.
home: reference
hosts:
  - { name: host1, memory_gib: 64 }
  - { name: host2, state: off }
guests:
  - { vmid: 104, kind: vm, name: large, host: host1, memory_mib: 20480, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, reserve: 50 % }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [101, 104] }, prefer: [host2, host1] }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events: []
ends: Mon 19:30
expect:
  - { running: { 104: host1 } }
  - { from: "Mon 08:30", until: "Mon 17:55", running: { 101: host2 } }
  - { at: "Mon 18:45", off: [host2], running: { 101: host1 } }
  - { warned: [guest_waits], of: [104] }
