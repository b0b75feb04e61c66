# host2's window closes at six, and its guests move to host1.
# Then nothing shows whether host1 keeps the quorum: its report comes cut in half or empty, and at ten past six its API
# fails.
# Missing data never leads to a power-off. host2 stays on, and no guest returns to it.
# At half past seven host1 answers again, and host2 sleeps.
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
  - { at: "Mon 17:50", answers: { host: host1, path: /report, times: 4, how: half } }
  - { at: "Mon 17:50", answers: { host: host1, path: /report, times: 4, how: empty } }
  - { at: "Mon 18:10", api_down: { host: host1, for: 80m } }
ends: Mon 21:30
expect:
  - { from: "Mon 18:00", until: "Mon 19:29", on: [host2] }
  - { at: "Mon 19:00", shown: [replication_running], of: [host2], running: [101, 102] }
  - { from: "Mon 18:00", at_most: { moves: 2 } }
  - { at: "Mon 21:00", off: [host2], running: { 101: host1, 102: host1 } }
