# On Monday host2 is woken when its window opens: its boot was never measured. Its guests come a little late.
# On Tuesday spot knows how long host2 takes to boot and the guests to migrate.
# It wakes host2 early enough, and the guests run there at eight.
home: reference
hosts:
  - { name: host2, state: off }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [100] }, pinned: true }
    - { match: { any: true }, prefer: [host2, host1], restart: true, in_use: ignore }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events: []
ends: Tue 09:30
expect:
  - { at: "Mon 08:30", running: { 101: host2, 102: host2 } }
  - { from: "Mon 18:45", until: "Tue 07:40", off: [host2], running: { 101: host1, 102: host1 } }
  - { at: "Tue 08:01", running: { 101: host2, 102: host2 } }
