# The web container does not react to the shutdown with which its move to host1 begins.
# PVE gives up after some minutes, and spot forces nothing. The container runs on, and host2 stays on for it.
# The owner is notified, and the shutdown is not repeated all evening.
# At nine the owner stops the container. host2 sleeps, and the container stays off.
home: reference
guests:
  - { vmid: 102, host: host2, deaf: true, startup: { down: 90 } }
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
  - { at: "Mon 21:00", stop_guest: 102 }
ends: Tue 09:30
expect:
  - { from: "Mon 17:55", until: "Mon 20:55", running: { 102: host2 }, at_most: { moves: 2 }, of: [102] }
  - { at: "Mon 19:00", on: [host2], shown: [guest_waits], of: [102] }
  - { at: "Mon 22:00", off: [host2] }
  - { at: "Tue 08:30", running: [101], stopped: [102] }
  - { warned: [guest_waits], of: [102] }
