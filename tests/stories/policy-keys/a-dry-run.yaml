# A new installation only reports what it would do (`mode: dry-run`).
# host2's window opens. host2 is not woken, and no guest moves.
# At noon anna requests host2 herself and confirms it. spot wakes it.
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
    - { match: { any: true }, prefer: [host2, host1], restart: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
settings: { mode: dry-run }
begins: Mon 07:30
events:
  - { at: "Mon 12:00", up: host2, for: 1h, by: anna, yes: true }
ends: Mon 20:00
expect:
  - { from: "Mon 07:30", until: "Mon 11:59", off: [host2] }
  - { from: "Mon 07:30", until: "Mon 11:59", at_most: { moves: 0 } }
  - { from: "Mon 12:15", on: [host2] }
