# On Monday anna asks for host2 twenty seconds after its window has closed. The desktop is on its way to host1.
# That migration is finished, not aborted. Then the desktop returns, and host2 stays on for two hours.
# On Tuesday she requests it a minute and a half after the window has closed, while host2 shuts down.
# The shutdown cannot be cancelled. host2 is woken as soon as it is off.
home: reference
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
  - { at: "Mon 18:00:20", up: host2, for: 2h, by: anna }
  - { at: "Tue 18:01:30", up: host2, for: 2h, by: anna }
ends: Tue 22:00
expect:
  - { running: [101] }
  - { from: "Mon 18:20", until: "Mon 19:25", running: { 101: host2, 102: host2 } }
  - { from: "Mon 18:00", until: "Mon 19:25", at_most: { moves: 2 }, of: [101] }
  - { at: "Mon 21:00", off: [host2] }
  - { from: "Tue 18:20", until: "Tue 19:55", on: [host2] }
  - { at: "Tue 21:00", off: [host2] }
