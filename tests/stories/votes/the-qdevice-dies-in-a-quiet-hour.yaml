# Four hosts of one vote each and a QDevice. The owner wants one vote above the majority, and host4 sleeps.
# The QDevice dies at ten. No host notices: members and quorum are as before.
# spot sees the vote missing, and wakes host4. The next loss does not cost the quorum.
# At noon the power of host3 fails, and the cluster is quorate.
home: pair
hosts:
  - { name: host3, votes: 1 }
  - { name: host4, votes: 1, mac: "a8:a1:59:00:00:04", state: off }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: low }
    host3: { tier: low }
    host4: { tier: medium, mac: "a8:a1:59:00:00:04", wake: { proven: true } }
  guests:
    - { match: { any: true }, pinned: true }
  policies: []
  quorum: { spare: 1, qnetd: outside }
begins: Mon 07:30
events:
  - { at: "Mon 10:00", qdevice: dead }
  - { at: "Mon 12:00", cut: host3 }
ends: Mon 14:00
expect:
  - { from: "Mon 09:00", until: "Mon 09:59", off: [host4] }
  - { from: "Mon 10:20", on: [host4] }
  - { at_most: { seconds_without_quorum: 0 } }
