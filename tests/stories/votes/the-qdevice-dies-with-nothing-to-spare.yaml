# Three hosts are always on, host4 sleeps, and a QDevice votes. The owner asks for no vote to spare.
# The QDevice dies at ten. Members and quorum are as before, and no host has to be woken.
# But the next loss would cost the quorum, so the owner is notified within five minutes.
# At noon the QDevice is back, and there is no further notice.
# This story needs the close pace.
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
  quorum: { spare: 0, qnetd: outside }
begins: Mon 07:30
events:
  - { at: "Mon 10:00", qdevice: dead }
  - { at: "Mon 12:00", qdevice: alive }
ends: Mon 14:00
expect:
  - { at: "Mon 10:05", told: [host1] }
  - { off: [host4], at_most: { seconds_without_quorum: 0 } }
  - { from: "Mon 07:30", until: "Mon 09:59", at_most: { notices: 0 } }
