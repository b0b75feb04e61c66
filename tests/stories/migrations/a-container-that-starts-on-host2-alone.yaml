# The web container starts only on host2, for a reason that PVE does not show, but its rule allows host1 as well.
# At six it is moved to host1 and cannot start there.
# It goes back to host2 and runs, and host2 stays on for it.
# The owner is notified. The container is not moved back and forth all night.
home: reference
guests:
  - { vmid: 102, host: host2, starts_on: [host2] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [100] }, pinned: true }
    - { match: { tag: desktop }, prefer: [host1] }
    - { match: { tag: build }, prefer: [host2, host1], restart: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events: []
ends: Tue 09:30
expect:
  - { from: "Mon 18:15", until: "Tue 07:55", at_most: { moves: 2 }, of: [102] }
  - { from: "Mon 18:15", running: { 102: host2 } }
  - { at: "Mon 19:00", on: [host2], shown: [guest_waits], of: [102] }
  - { warned: [guest_waits], of: [102] }
