# host2 loses its power a minute before its window closes. For some minutes PVE still shows its guests as running.
# No guest is migrated from a lost host, and none is started elsewhere.
# anna requests the desktop by number. It is on host2, so host2 is woken; the power returns at 18:03.
# The desktop runs for her. Then both guests move to host1, and host2 sleeps.
# This is a race.
home: reference
guests:
  - { vmid: 102, onboot: true }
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
  - { at: "Mon 17:59", cut: host2 }
  - { at: "Mon 18:01", up: 101, for: 90m, by: anna }
  - { at: "Mon 18:03", mains_back: host2 }
ends: Mon 21:30
expect:
  - { from: "Mon 17:55", until: "Mon 18:20", at_most: { moves: 0 } }
  - { from: "Mon 18:20", until: "Mon 19:29", running: { 101: host2 } }
  - { at: "Mon 20:15", off: [host2], running: { 101: host1, 102: host1 } }
