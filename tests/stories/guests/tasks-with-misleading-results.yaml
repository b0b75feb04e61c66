# host2 wakes at eight, and three VMs move there.
# One task ends OK, and its VM has not moved. One vanishes, and its VM has not moved either. One ends in
# `migration problems`, and its VM has arrived.
# What counts is where a guest runs. The first two are moved again, the third is not.
home: reference
hosts:
  - { name: host2, state: off }
guests:
  - { vmid: 103, kind: vm, name: notes, host: host1, memory_mib: 1024, disks: [{ storage: nas }] }
  - { vmid: 104, kind: vm, name: wiki, host: host1, memory_mib: 1024, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [100] }, pinned: true }
    - { match: { any: true }, prefer: [host2, host1], restart: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events:
  - { at: "Mon 07:40", task_idle: { kind: qmigrate, guest: 101 } }
  - { at: "Mon 07:40", task_vanishes: { kind: qmigrate, guest: 103 } }
  - { at: "Mon 07:40", migration_problems: 104 }
ends: Mon 19:30
expect:
  - { running: [101, 103, 104] }
  - { at: "Mon 10:00", running: { 101: host2, 103: host2, 104: host2 } }
  - { from: "Mon 07:30", until: "Mon 17:55", at_most: { moves: 1 }, of: [104] }
  - { at: "Mon 18:45", off: [host2] }
