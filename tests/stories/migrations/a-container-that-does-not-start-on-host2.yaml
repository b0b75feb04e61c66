# The web container prefers host3, then host2, then host1. It does not start on host2.
# In the morning host2 is on: the container is moved there, fails to start, and goes back to host1.
# Each attempt interrupts it, so there are few.
# host3 is on from two to four. The container runs there, because only host2 lacks what it needs.
home: reference
guests:
  - { vmid: 102, starts_on: [host1, host3] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [100, 101] }, pinned: true }
    - { match: { tag: build }, prefer: [host3, host2, host1], restart: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
    - { name: render, hosts: [host3], run: [{ from: "0 14 * * Mon-Fri", for: 2h }] }
begins: Mon 07:30
events: []
ends: Mon 20:00
expect:
  # An attempt is two moves, there and back. Four attempts in ten hours are acceptable, one an hour is not.
  - { at_most: { moves: 10 }, of: [102] }
  - { at: "Mon 08:30", running: { 102: host1 } }
  - { from: "Mon 14:15", until: "Mon 15:55", running: { 102: host3 } }
  - { at: "Mon 16:45", off: [host3], running: { 102: host1 } }
  - { at: "Mon 18:45", off: [host2], running: { 102: host1 } }
  - { warned: [guest_waits], of: [102] }
