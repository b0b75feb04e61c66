# host2 is woken for its window, and the desktop is on its way there when the power of host2 fails.
# The desktop keeps running where it was, and is not migrated.
# The power is back half an hour later. host2 starts, and the desktop moves there.
home: reference
hosts:
  - { name: host2, state: off, starts_with_power: true }
guests:
  - { vmid: 101, memory_mib: 16384 }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, ahead: 0 }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [100] }, pinned: true }
    - { match: { any: true }, prefer: [host2, host1], restart: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events:
  - { at: "Mon 08:02:30", cut: host2 }
  - { at: "Mon 08:30", mains_back: host2 }
ends: Mon 19:30
expect:
  - { running: [101] }
  - { from: "Mon 08:03", until: "Mon 08:30", running: { 101: host1 }, at_most: { moves: 0 } }
  - { at: "Mon 09:30", running: { 101: host2, 102: host2 } }
  - { at: "Mon 18:45", off: [host2], running: { 101: host1, 102: host1 } }
