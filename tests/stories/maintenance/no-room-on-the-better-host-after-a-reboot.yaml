# A VM prefers host1, which is full. After a reboot of host2 it starts there again, and waits for no room.
home: reference
guests:
  - { vmid: 140, kind: vm, name: big, host: host2, memory_mib: 20480, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [140] }, prefer: [host1, host2] }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 08:00
events:
  - { at: "Mon 10:00", reboot: host2 }
ends: Mon 11:00
expect:
  - { from: "Mon 10:10", running: { 140: host2 } }
  - { warned: [guest_waits], of: [140] }
