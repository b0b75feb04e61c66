# The desktop is on its way from host2 to host1 when host2 loses its power.
# Its disks may still be in use, so it is not started on host1.
# The power is back at half past seven. The desktop is on host2, locked by its migration, and the owner is notified.
# At half past eight he removes the lock, and the desktop runs again.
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
  - { at: "Mon 18:00:30", cut: host2 }
  - { at: "Mon 19:30", mains_back: host2 }
  - { at: "Mon 19:31", press: host2 }
  - { at: "Mon 20:30", unlock_guest: 101 }
ends: Tue 09:30
expect:
  - { from: "Mon 18:05", until: "Mon 20:29", stopped: [101] }
  - { at: "Mon 20:00", told: [101] }
  - { from: "Mon 20:50", running: [101] }
  - { at: "Tue 08:30", running: { 101: host2 } }
