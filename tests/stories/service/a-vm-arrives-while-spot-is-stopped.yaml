# The desktop is on its way to host2 when spot is stopped for ten minutes.
# It arrives, and a minute later a person switches host2 off to work on it. spot has seen neither.
# host2 stays off until he switches it on again at noon.
# The desktop ran there when host2 went off. So it runs there again.
home: reference
hosts:
  - { name: host2, state: off }
guests:
  - { vmid: 101, memory_mib: 16384 }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, ahead: 0 }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [100] }, pinned: true }
    - { match: { any: true }, prefer: [host2, host1], restart: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events:
  - { at: "Mon 08:02:30", service_down: 10m }
  - { at: "Mon 08:05", press: host2 }
  - { at: "Mon 12:00", press: host2 }
ends: Mon 19:30
expect:
  - { from: "Mon 08:10", until: "Mon 11:59", off: [host2] }
  - { from: "Mon 12:20", until: "Mon 17:55", running: { 101: host2 } }
  - { at: "Mon 18:45", off: [host2], running: { 101: host1, 102: host1 } }
