# The children's server prefers host2, which is on from four to ten. It is shut down there at eight, and leaves with the
# others, so that it can start on host1 the next day.
home: reference
hosts: [{ name: host2, state: off }]
guests:
  - { vmid: 170, kind: vm, name: blocks, host: host1, memory_mib: 2048, state: stopped, tags: [kids], disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests:
    - { match: { tag: kids }, prefer: [host2, host1], run: [{ from: "0 14 * * *", to: "0 20 * * *" }] }
  policies:
    - { name: evening, hosts: [host2], run: [{ from: "0 16 * * *", for: 6h }] }
begins: Mon 08:00
ends: Tue 17:00
expect:
  - { at: "Mon 14:05", running: { 170: host1 } }
  - { at: "Mon 17:00", running: { 170: host2 } }
  - { from: "Mon 20:05", until: "Tue 13:59", stopped: [170] }
  - { from: "Mon 22:15", until: "Tue 15:45", off: [host2] }
  - { at: "Tue 14:05", running: { 170: host1 } }
