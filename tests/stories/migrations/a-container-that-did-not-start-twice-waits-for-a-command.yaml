# Container 201 does not start on host1, for a reason that PVE does not show beforehand. Each time it goes back.
# The move is tried once more after a day, and then only when the owner sends host2 off.
home: reference
hosts: [{ name: host2, state: on }, { name: host3, state: off }]
guests:
  - vmid: 201
    kind: ct
    name: media
    host: host2
    disks: [{ storage: nas }]
    starts_on: [host2]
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
  - { at: "Wed 20:00", down: host2, yes: true }
ends: Wed 21:00
expect:
  - { at: "Mon 18:45", told: [201] }
  - { from: "Mon 18:15", until: "Tue 17:55", running: { 201: host2 }, at_most: { moves: 0 } }
  - { from: "Tue 18:30", until: "Wed 19:59", running: { 201: host2 }, at_most: { moves: 0 } }
  - { from: "Wed 19:59", at_most: { moves: 2 } }
  - { from: "Wed 20:20", running: { 201: host2 } }
  - { from: "Wed 20:00", warned: [sleep_undone], of: [host2] }
