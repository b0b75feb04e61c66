# The desktop moves to host2 every morning and back every evening, and something goes wrong each time.
# On Monday morning the first request fails with 596 without effect. spot checks that, and repeats it.
# On Monday evening a request succeeds, but its answer is lost. spot checks that, and does not repeat it.
# On Tuesday morning the migration aborts halfway, and is repeated.
# On Wednesday a backup locks the desktop from before eight until twenty past. spot waits for its end.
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
begins: Mon 07:00
events:
  - { at: "Mon 07:15", answers: { path: /migrate, method: POST, how: { status: 596 } } }
  - { at: "Mon 17:30", answers: { path: /migrate, method: POST, how: act_then_time_out } }
  - { at: "Tue 07:15", migration_aborted: 101 }
  - { at: "Wed 07:15", lock_guest: { guest: 101, lock: backup } }
  - { at: "Wed 08:20", unlock_guest: 101 }
ends: Wed 09:30
expect:
  # Ten moves on five occasions, and two requests that have to be repeated.
  - { running: [101], at_most: { moves: 12 } }
  - { at: "Mon 08:30", running: { 101: host2, 102: host2 } }
  - { at: "Mon 18:45", off: [host2], running: { 101: host1, 102: host1 } }
  - { at: "Tue 08:30", running: { 101: host2 } }
  - { from: "Wed 07:00", until: "Wed 08:19", at_most: { moves: 0 }, of: [101] }
  - { at: "Wed 08:45", running: { 101: host2, 102: host2 } }
