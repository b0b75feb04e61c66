# A database in a container takes nine minutes to stop, and its configuration says so (`down=600`).
# At six it has to leave host2, and its move begins with that stop.
# PVE usually waits three minutes; spot requests a longer timeout.
# It is moved at the first attempt, and host2 sleeps.
home: reference
guests:
  - { vmid: 102, host: host2, shutdown_seconds: 540, startup: { down: 600 } }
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
events: []
ends: Mon 20:00
expect:
  - { from: "Mon 17:55", at_most: { moves: 1, notices: 0 }, of: [102] }
  - { at: "Mon 18:45", off: [host2], running: { 102: host1 } }
