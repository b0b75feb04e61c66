# The next window of host2 opens just over half an hour after the first has closed. Once its guest has begun to move,
# the sleep is not called off, because the guest would only move back.
home: reference
guests: [{ vmid: 130, kind: vm, name: office, host: host2, memory_mib: 8192, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { vmid: [130] }, prefer: [host2, host1] }]
  policies:
    - { name: office, hosts: [host2], run: [{ from: "07:00", to: "09:00" }, { from: "09:31", to: "12:00" }] }
begins: Mon 08:00
ends: Mon 10:00
expect:
  - { from: "Mon 09:10", until: "Mon 09:20", off: [host2], running: { 130: host1 } }
  - { at: "Mon 09:45", running: { 130: host2 } }
