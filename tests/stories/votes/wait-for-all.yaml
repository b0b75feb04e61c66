# The cluster has just started with `wait_for_all`, and host3 is off. Four of five votes are there, but do not count
# yet.
# Without quorum no guest moves, and no host is powered off.
# spot wakes host3. Now every host has been seen, and the cluster is quorate.
# host3 sleeps again, and host2 after its window.
home: reference
wait_for_all: true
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
ends: Mon 19:30
expect:
  - { from: "Mon 07:50", at_most: { seconds_without_quorum: 0 } }
  - { at: "Mon 09:30", off: [host3], running: { 101: host2, 102: host2 } }
  - { at: "Mon 18:45", off: [host2], running: { 101: host1, 102: host1 } }
  - { warned: [no_quorum] }
  - { warned: [rescue], of: [host3] }
