# anna freezes host2 while it sleeps, and forgets it. Its window opens.
# A frozen host is left as it is, so it is not woken. The owner is notified.
# At ten she unfreezes it, and it is woken at once.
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
begins: Mon 07:30
events:
  - { at: "Mon 07:40", freeze: host2, by: anna }
  - { at: "Mon 10:00", unfreeze: host2, by: anna }
ends: Mon 12:00
expect:
  - { from: "Mon 07:30", until: "Mon 09:59", off: [host2] }
  - { at: "Mon 08:30", told: [host2] }
  - { from: "Mon 10:20", running: { 101: host2, 102: host2 } }
