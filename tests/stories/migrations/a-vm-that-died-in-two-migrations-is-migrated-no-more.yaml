# VM 201 crashes in every live migration to host1. It is started again, and the owner is told of the first crash.
# After the second one it stays on host2, until the owner changes its configuration.
home: reference
hosts: [{ name: host2, state: on }, { name: host3, state: off }]
guests:
  - vmid: 201
    kind: vm
    name: wiki
    host: host2
    disks: [{ storage: nas }]
    memory_mib: 2048
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [201] }, prefer: [host2, host1] }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "08:00", for: 10h }] }
begins: Mon 17:00
events:
  - { at: "Mon 17:55", dies_on_arrival: 201 }
  - { at: "Tue 17:55", dies_on_arrival: 201 }
  - { at: "Wed 20:00", configure: { guest: 201, config: { cpu: x86-64-v2-AES } } }
ends: Wed 21:30
expect:
  - { at: "Mon 18:45", told: [201] }
  - { from: "Wed 09:00", until: "Wed 20:00", running: { 201: host2 }, at_most: { moves: 0 } }
  - { at: "Wed 19:00", told: [201] }
  - { at: "Wed 21:15", running: { 201: host1 }, off: [host2] }
