# host3 is empty, and its window closes at one. At that moment the owner moves the web container there.
# The container takes a minute to shut down for its move, and PVE sets no lock before. Only the task shows it.
# host3 stays on, and the container is not lost.
# Then it moves home to host1, as its rule says, and host3 sleeps.
home: reference
hosts:
  - { name: host3, state: off }
guests:
  - { vmid: 102, shutdown_seconds: 60 }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { tag: build }, prefer: [host1], restart: true }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: render, hosts: [host3], run: [{ from: "0 9 * * *", for: 4h }] }
begins: Mon 08:30
events:
  - { at: "Mon 13:00:08", migrate: { guest: 102, to: host3 } }
ends: Mon 17:00
expect:
  - { from: "Mon 13:05", until: "Mon 13:10", running: [102] }
  - { at: "Mon 15:00", off: [host3], running: { 102: host1 } }
