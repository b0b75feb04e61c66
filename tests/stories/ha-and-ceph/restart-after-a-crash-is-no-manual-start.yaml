# A VM crashes shortly before the end of the window, and the HA manager starts it again with a task
# of root. No person has started it, so its host goes off at the usual time.
home: reference
hosts: [{ name: host1, memory_gib: 64 }]
guests:
  - { vmid: 130, kind: vm, name: office, host: host2, ha: started, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [130] }, prefer: [host2, host1] }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "Mon-Fri 08:00", for: 10h }] }
begins: Mon 13:00
events:
  - { at: "Mon 17:50:01", crash_guest: 130 }
  - { at: "Mon 17:52:11", crash_guest: 130 }
  - { at: "Mon 17:54:21", crash_guest: 130 }
ends: Mon 19:00
expect:
  - { from: "Mon 18:05", running: { 130: host1 } }
  - { from: "Mon 18:18", off: [host2] }
