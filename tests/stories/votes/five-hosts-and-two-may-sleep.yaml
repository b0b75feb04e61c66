# Five hosts have one vote each, so three must be on. host1 is always on, but small.
# In the evening host4 and host5 sleep. host2 and host3 stay on for their votes, and take the guests of the other two.
# No guest is shut down while another host is idle.
# In the morning the guests return.
home: equals
hosts:
  - { name: host1, memory_gib: 4 }
  - { name: host3, memory_gib: 32 }
  - { name: host4, mac: "a8:a1:59:00:00:04", memory_gib: 32 }
  - { name: host5, mac: "a8:a1:59:00:00:05", memory_gib: 32 }
guests:
  - { vmid: 401, kind: vm, name: studio, host: host4, memory_mib: 8192, tags: [studio], disks: [{ storage: nas }] }
  - { vmid: 501, kind: vm, name: build, host: host5, memory_mib: 8192, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: medium, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
    host4: { tier: high, mac: "a8:a1:59:00:00:04", wake: { proven: true } }
    host5: { tier: high, mac: "a8:a1:59:00:00:05", wake: { proven: true } }
  guests:
    - { match: { tag: studio }, prefer: [host4, host3, host2], otherwise: shutdown }
  policies:
    - { name: day, hosts: [host2, host3, host4, host5], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events: []
ends: Tue 09:30
expect:
  - { running: [100, 101, 401, 501], on: [host2, host3], at_most: { seconds_without_quorum: 0 } }
  - { from: "Mon 19:15", until: "Tue 07:45", off: [host4, host5] }
  - { at: "Tue 08:45", running: { 401: host4, 501: host5 } }
