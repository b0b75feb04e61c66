# At five to six the clock of spot's machine is set back by an hour, and at half past seven it is set right.
# While the other machines disagree with it, spot does not use its time.
# Then host2 sleeps: its window has closed.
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
  - { at: "Mon 17:55", clock_step: -1h }
  - { at: "Mon 19:30", clock_step: 0s }
ends: Tue 09:30
expect:
  - { from: "Mon 17:55", until: "Mon 18:54", on: [host2], at_most: { moves: 0 } }
  - { at: "Mon 20:45", off: [host2], running: { 101: host1, 102: host1 } }
  - { at: "Tue 08:30", running: { 101: host2 } }
