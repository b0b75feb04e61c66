# spot starts for the first time. host2 and host3 are on, and host3 is in no schedule: a person may be at work there.
# So it stays on for four hours, and sleeps then. host2 sleeps when its window closes.
# host4 has been off for weeks. It does not count as lost, and it stays off.
home: reference
hosts:
  - { name: host3, state: on }
  - { name: host4, votes: 0, mac: "a8:a1:59:00:00:04", state: off }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
    host4: { tier: high, mac: "a8:a1:59:00:00:04" }
  guests:
    - { match: { vmid: [100] }, pinned: true }
    - { match: { any: true }, prefer: [host2, host1], restart: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events: []
ends: Mon 19:30
expect:
  - { from: "Mon 07:30", until: "Mon 11:00", on: [host3] }
  - { from: "Mon 12:15", off: [host3] }
  - { from: "Mon 08:15", until: "Mon 17:55", on: [host2] }
  - { at: "Mon 18:45", off: [host2] }
  - { off: [host4], at_most: { notices: 0 }, of: [host4] }
