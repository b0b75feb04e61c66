# PVE makes up its missed daily update in the six hours of Tuesday, so host2 is woken neither before nor after them.
home: reference
hosts: [{ name: host2, certificate: { ends_in_days: 13 } }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true, upkeep: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: day, hosts: [host2], run: [{ from: "Mon 20:00", for: 2h }, { from: "Tue 08:00", for: 6h }] }]
begins: Mon 21:30
ends: Wed 01:30
expect:
  - { from: "Mon 22:15", until: "Tue 07:45", off: [host2] }
  - { from: "Tue 14:15", off: [host2] }
