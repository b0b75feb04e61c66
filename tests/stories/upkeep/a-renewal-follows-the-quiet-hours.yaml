# host2 must be quiet at night. It is woken for its certificate in the morning, and once is enough.
home: reference
hosts: [{ name: host2, certificate: { ends_in_days: 25, acme: true } }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true, upkeep: true, quiet: [{ from: "02:00", for: 5h }] }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: day, hosts: [host2], run: [{ from: "Mon 20:00", for: 2h }] }]
begins: Mon 21:30
ends: Wed 07:30
expect:
  - { from: "Mon 22:15", until: "Tue 06:59", off: [host2] }
  - { at: "Tue 07:05", on: [host2] }
  - { from: "Tue 12:35", off: [host2] }
