# host2 gets another network card during a lease, so it will stay on. The owner hears that, and no time for its power-off.
home: reference
hosts: [{ name: host2, state: off }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
begins: Mon 07:55
events:
  - { at: "Mon 08:00", up: host2, for: 20m }
  - { at: "Mon 09:00", up: host2, for: 2h }
  - { at: "Mon 09:30", change_mac: { host: host2, mac: "a8:a1:59:00:00:22" } }
ends: Mon 11:30
expect:
  - { from: "Mon 09:15", on: [host2] }
  - { from: "Mon 10:30", until: "Mon 10:59", warned: [unproven], of: [host2] }
