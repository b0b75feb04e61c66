# The HA manager runs the mail container, which has to leave host2 before host2 sleeps.
# The manager shuts it down, moves it, and starts it some seconds later.
# For a moment the container is on host1 and does not run. That is not a failure.
# It is moved once, runs on host1, and host2 sleeps.
home: reference
guests:
  - { vmid: 130, kind: ct, name: mail, host: host2, memory_mib: 1024, ha: started, disks: [{ storage: nas }] }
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
ends: Tue 09:30
expect:
  - { from: "Mon 17:55", until: "Mon 19:00", at_most: { moves: 1, notices: 0 }, of: [130] }
  - { at: "Mon 18:45", off: [host2], running: { 130: host1 } }
  - { at: "Tue 08:30", running: { 130: host2 } }
