# host2 is on because host1 is full. An idle VM that is started there runs for a day, although host1 soon has room again.
home: reference
hosts: [{ name: host2, state: off }]
guests:
  - { vmid: 130, kind: vm, name: vm130, host: host1, memory_mib: 8192, disks: [{ storage: nas }] }
  - { vmid: 131, kind: vm, name: vm131, host: host1, memory_mib: 6144, disks: [{ storage: nas }] }
  - { vmid: 411, kind: vm, name: desk, host: host2, state: stopped, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { name: desk }, otherwise: shutdown }]
  policies:
    - { name: overflow, hosts: [host2], when_full: { hosts: [host1], memory: 85% } }
begins: Mon 08:00
events:
  - { at: "Mon 08:01", load: { guest: 130, memory: 20% } }
  - { at: "Mon 10:00", load: { guest: 130, memory: 100% } }
  - { at: "Mon 10:40", start_guest: 411 }
  - { at: "Mon 11:00", load: { guest: 130, memory: 20% } }
ends: Tue 13:00
expect:
  - { from: "Mon 10:45", until: "Tue 10:35", running: [411] }
  - { at: "Tue 12:30", off: [host2] }
  - { warned: [goes_off], of: [host2] }
