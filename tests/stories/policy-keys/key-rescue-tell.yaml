# The owner wants one vote above the majority, but no host woken for it (`rescue: tell`).
# The power of host2 fails at ten. host3 stays off, and the owner is notified.
# He requests host3 himself at noon, and it is woken.
home: reference
hosts:
  - { name: host2, starts_with_power: true }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { any: true }, pinned: true }
  policies: []
  quorum: { spare: 1, rescue: tell }
begins: Mon 07:30
events:
  - { at: "Mon 10:00", cut: host2 }
  - { at: "Mon 12:00", up: host3, for: 2h, by: anna }
ends: Mon 13:30
expect:
  - { from: "Mon 07:30", until: "Mon 11:59", off: [host3] }
  - { at: "Mon 10:30", shown: [host_missing, rescue_told], of: [host2] }
  - { from: "Mon 12:15", on: [host3] }
