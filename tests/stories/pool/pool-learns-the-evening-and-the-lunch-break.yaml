# host1 is full from nine to five, except at lunch. On Monday host2 waits an hour before its guest returns. By Thursday
# `spot` has learned that room lasts in the evening, and still waits out the lunch break.
home: reference
hosts: [{ name: host2, state: off }]
guests:
  - { vmid: 130, kind: vm, name: vm130, host: host1, memory_mib: 8192, disks: [{ storage: nas }] }
  - { vmid: 131, kind: vm, name: vm131, host: host1, memory_mib: 6144, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  policies:
    - { name: overflow, hosts: [host2], when_full: { hosts: [host1], memory: 85% } }
begins: Mon 08:00
events:
  - { at: "Mon 08:01", load: { guest: 130, memory: 20% } }
  - { at: "Mon 09:00", load: { guest: 130, memory: 100% } }
  - { at: "Mon 12:00", load: { guest: 130, memory: 20% } }
  - { at: "Mon 13:00", load: { guest: 130, memory: 100% } }
  - { at: "Mon 17:00", load: { guest: 130, memory: 20% } }
  - { at: "Tue 09:00", load: { guest: 130, memory: 100% } }
  - { at: "Tue 12:00", load: { guest: 130, memory: 20% } }
  - { at: "Tue 13:00", load: { guest: 130, memory: 100% } }
  - { at: "Tue 17:00", load: { guest: 130, memory: 20% } }
  - { at: "Wed 09:00", load: { guest: 130, memory: 100% } }
  - { at: "Wed 12:00", load: { guest: 130, memory: 20% } }
  - { at: "Wed 13:00", load: { guest: 130, memory: 100% } }
  - { at: "Wed 17:00", load: { guest: 130, memory: 20% } }
  - { at: "Thu 09:00", load: { guest: 130, memory: 100% } }
  - { at: "Thu 12:00", load: { guest: 130, memory: 20% } }
  - { at: "Thu 13:00", load: { guest: 130, memory: 100% } }
  - { at: "Thu 17:00", load: { guest: 130, memory: 20% } }
ends: Thu 20:00
expect:
  - { from: "Mon 09:15", until: "Mon 18:00", on: [host2] }
  - { from: "Thu 09:15", until: "Thu 17:05", on: [host2] }
  - { from: "Thu 17:25", off: [host2] }
  - { at_most: { moves: 8 } }
