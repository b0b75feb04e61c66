# A `keep-awake` VM has kept host2 on since yesterday. Its owner stops it for a quarter of an hour, to give it more memory.
# The next day it is stopped for good, and host2 goes off after the half hour of notice.
home: reference
guests: [{ vmid: 130, kind: vm, name: work, host: host2, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [130] }, prefer: [host2], otherwise: keep-awake }]
begins: Mon 08:00
events:
  - { at: "Tue 10:00", stop_guest: 130 }
  - { at: "Tue 10:15", start_guest: 130 }
  - { at: "Wed 12:00", stop_guest: 130 }
ends: Wed 13:00
expect:
  - { from: "Mon 08:00", until: "Wed 12:29", on: [host2] }
  - { at: "Tue 10:20", running: { 130: host2 } }
  - { from: "Wed 12:45", off: [host2] }
