# host2 is tier low too, with its MAC address. Its plug is pulled for two minutes on Tuesday; its firmware leaves it
# off.
# It must always be on, so it is woken again. On Wednesday host3 becomes tier low while it sleeps.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: low, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { any: true }, pinned: true }
  policies: []
begins: Mon 07:30
events:
  - { at: "Tue 10:00", cut: host2 }
  - { at: "Tue 10:02", mains_back: host2 }
  - { at: "Wed 10:00", policy: { hosts: { host1: { tier: low }, host2: { tier: low, mac: "a8:a1:59:00:00:02", wake: { proven: true } }, host3: { tier: low, mac: "a8:a1:59:00:00:03", wake: { proven: true } } } } }
  - { at: "Wed 12:00", up: host3, for: 1h, by: anna }
ends: Wed 18:00
expect:
  - { at: "Tue 11:00", on: [host2] }
  - { at: "Wed 10:30", on: [host3] }
  - { at: "Wed 12:15", on: [host3] }
  - { at: "Wed 17:00", on: [host3, host2] }
