# The owner works inside host2 and freezes it at five; its window closes at six.
# A frozen host stays exactly as it is: it is not switched off, and no guest enters or leaves.
# At eight he unfreezes it.
# Its guests move to host1, and host2 sleeps.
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
  - { at: "Mon 17:00", freeze: host2, by: anna }
  - { at: "Mon 20:00", unfreeze: host2, by: anna }
ends: Mon 22:30
expect:
  - { from: "Mon 17:00", until: "Mon 19:59", on: [host2], running: { 101: host2, 102: host2 } }
  - { at: "Mon 21:15", off: [host2], running: { 101: host1, 102: host1 } }
