# The office VM may run on host2 or host3. host2's window closes at six, host3's ten minutes later.
# For ten minutes it does not move: it is shut down with host2, and runs there again on Tuesday.
home: reference
guests:
  - { vmid: 130, kind: vm, name: office, host: host2, tags: [office], disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { tag: office }, prefer: [host2, host3], otherwise: shutdown }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: render, hosts: [host3], run: [{ from: "0 12 * * Mon", for: 370m }] }
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
ends: Tue 18:00
expect:
  - { from: "Mon 18:05", until: "Tue 07:45", stopped: [130] }
  - { from: "Tue 08:15", until: "Tue 17:55", running: { 130: host2 } }
