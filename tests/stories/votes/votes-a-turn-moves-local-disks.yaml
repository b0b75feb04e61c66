# The guests of host2 may take their local disks along. They move to host3 when it takes the vote, the VM live
# and the container by a restart, and are back on host2 before host3 goes off.
home: stock
guests: [{ vmid: 101, host: host2 }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, lease: 10m }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [101, 103] }, prefer: [host2, host3], local_disks: move, restart: true }
  policies:
    - { name: render, hosts: [host3], run: [{ from: "0 9 * * *", for: 3h }] }
begins: Mon 08:30
ends: Mon 12:45
expect:
  - { from: "Mon 09:50", until: "Mon 11:45", running: { 101: host3, 103: host3 }, off: [host2] }
  - { from: "Mon 12:20", running: { 101: host2, 103: host2 }, off: [host3] }
  - { at_most: { seconds_without_quorum: 0, moves: 4 } }
