# spot has never seen host2 wake, so it stays on after its window.
# At eight the owner asks for a test wake. host2 is drained, powered off and woken: the test has passed.
# Now host2 may sleep, and does. On Tuesday its guests run there again.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: false } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [100] }, pinned: true }
    - { match: { any: true }, prefer: [host2, host1], restart: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events:
  - { at: "Mon 20:00", test-wake: host2, by: anna, yes: true }
ends: Tue 09:30
expect:
  - { from: "Mon 08:15", until: "Mon 19:59", on: [host2] }
  - { from: "Mon 21:30", until: "Tue 07:40", off: [host2], running: { 101: host1, 102: host1 } }
  - { at: "Tue 08:30", running: { 101: host2, 102: host2 } }
