# The rule lets the container move, but not its local disk, so host2 stays on and the owner is warned.
home: stock
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [103] }, prefer: [host2, host1], restart: true }]
  policies: [{ name: day, hosts: [host3], run: [{ from: "08:00", to: "15:00" }] }]
begins: Mon 03:00
ends: Mon 15:30
expect:
  - { from: "Mon 03:10", on: [host2] }
  - { from: "Mon 13:45", until: "Mon 14:45", warned: [stays_on], of: [host2] }
