# host2's window closes while a person updates its packages. When that is over PVE replicates a disk to host2.
# A shutdown would abort either. No guest moves before both have ended.
# Then host2 is drained, and sleeps.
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
  - { at: "Mon 17:55", task: { host: host2, kind: aptupdate, for: 15m } }
  - { at: "Mon 18:08", replicate: { guest: 100, to: host2, for: 12m } }
ends: Mon 20:30
expect:
  - { from: "Mon 17:55", until: "Mon 18:19", on: [host2], at_most: { moves: 0 } }
  - { at: "Mon 19:45", off: [host2], running: { 101: host1, 102: host1 } }
