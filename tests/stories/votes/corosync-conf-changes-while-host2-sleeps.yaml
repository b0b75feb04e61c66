# corosync.conf changes at night while host2 sleeps. host2 has its old copy, and the cluster will reject it.
# The owner is notified at once, not at eight in the morning.
# He reads the notice late: host2 is woken and rejected. At half past eight he copies the file.
# Now host2 joins, and sleeps in the evening as usual.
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
  - { at: "Tue 02:00", raise_config: true }
  - { at: "Tue 08:30", copy_config: host2 }
ends: Tue 20:00
expect:
  - { at: "Tue 02:30", shown: [config_rose], of: [host2] }
  - { from: "Mon 18:45", until: "Tue 08:29", running: { 101: host1, 102: host1 } }
  - { at: "Tue 09:15", running: { 101: host2, 102: host2 } }
  - { at: "Tue 18:45", off: [host2] }
