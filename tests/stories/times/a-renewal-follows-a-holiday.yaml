# The first try to renew the certificate lies within the time off. The reply names the second one, and not the window.
home: reference
hosts: [{ name: host2, certificate: { ends_in_days: 25, acme: true } }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true, upkeep: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: day, hosts: [host2], run: [{ from: "20:00", for: 2h }] }]
begins: Mon 21:00
events: [{ at: "Mon 21:30", down: host2, for: 26h, yes: true }]
ends: Wed 01:10
expect:
  - { from: "Mon 21:45", until: "Wed 00:30", off: [host2] }
  - { at: "Wed 01:00", on: [host2] }
