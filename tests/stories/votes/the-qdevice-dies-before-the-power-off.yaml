# Two hosts of one vote each and a QDevice. host2 sleeps at six: host1 and the QDevice keep the quorum.
# On Monday the QDevice dies fifty seconds after six, when every report has shown it alive.
# On Tuesday it has been dead since five. On Wednesday its daemon has stopped on host1 alone.
# Each time host2 stays on and the owner is notified. The QDevice is back at eight, and host2 sleeps.
home: pair
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
  guests:
    - { match: { vmid: [100] }, pinned: true }
    - { match: { any: true }, prefer: [host2, host1] }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
  quorum: { qnetd: outside }
begins: Mon 07:30
events:
  - { at: "Mon 18:00:50", qdevice: dead }
  - { at: "Mon 20:00", qdevice: alive }
  - { at: "Tue 17:00", qdevice: dead }
  - { at: "Tue 20:00", qdevice: alive }
  - { at: "Wed 17:00", qdevice_daemon: { host: host1, runs: false } }
  - { at: "Wed 20:00", qdevice_daemon: { host: host1, runs: true } }
ends: Thu 09:30
expect:
  - { at_most: { seconds_without_quorum: 0 } }
  - { from: "Mon 18:00", until: "Mon 19:59", on: [host2] }
  - { from: "Tue 08:15", until: "Tue 19:59", on: [host2] }
  - { from: "Wed 08:15", until: "Wed 19:59", on: [host2] }
  - { at: "Tue 19:00", shown: [votes], of: [host2] }
  - { at: "Mon 21:15", off: [host2], running: { 101: host1 } }
  - { at: "Tue 21:15", off: [host2], running: { 101: host1 } }
  - { at: "Wed 21:15", off: [host2], running: { 101: host1 } }
  - { at: "Thu 08:30", running: { 101: host2 } }
