# A VM died in the morning as it arrived on host2, and is started again where it came from. In the evening host2 is woken all the same, to carry a large VM for less than host3 does.
home: reference
hosts: [{ name: host2, state: off }, { name: host3, state: on }]
guests:
  - { vmid: 402, kind: vm, name: large, host: host3, memory_mib: 24576, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { tag: desktop }, prefer: [host2, host1] }
  policies:
    - { name: morning, hosts: [host2], run: [{ from: "0 8 * * Mon", for: 45m }] }
    - { name: day, hosts: [host3], run: [{ from: "0 7 * * Mon", for: 11h }] }
begins: Mon 07:30
ends: Mon 20:00
events:
  - { at: "Mon 07:40", dies_on_arrival: 101 }
expect:
  - { at: "Mon 08:15", running: { 101: host1 } }
  - { at_most: { moves: 2 }, of: [101] }
  - { at: "Mon 17:00", off: [host2] }
  - { at: "Mon 19:30", running: { 402: host2 }, off: [host3] }
