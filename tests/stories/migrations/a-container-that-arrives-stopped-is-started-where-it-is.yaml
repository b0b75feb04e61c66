# Container 201 crashes right after its move to host1. host2 is about to sleep, so it is started on host1 first.
# It runs there, and host2 sleeps.
home: reference
hosts: [{ name: host2, state: on }, { name: host3, state: off }]
guests:
  - vmid: 201
    kind: ct
    name: media
    host: host2
    disks: [{ storage: nas }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [201] }, prefer: [host2, host1], restart: true }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "08:00", for: 10h }] }
begins: Mon 17:00
events:
  - { at: "Mon 17:55", dies_on_arrival: 201 }
ends: Mon 18:30
expect:
  - { at_most: { moves: 1 } }
  - { from: "Mon 18:10", running: { 201: host1 } }
  - { at: "Mon 18:25", off: [host2] }
