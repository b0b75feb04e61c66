# The owner migrates a container by a restart while spot waits for host3, and so looks every second.
# The container shows as stopped for a moment. That is part of its migration, and spot does not start it.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: low }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { any: true }, prefer: [host2, host1] }]
  policies: []
guests: [{ vmid: 130, kind: ct, name: work, host: host1, disks: [{ storage: nas }] }]
begins: Mon 07:30
events:
  - { at: "Mon 08:00", up: host3, by: anna }
  - { at: "Mon 08:00:20", migrate: { guest: 130, to: host2 } }
ends: Mon 08:15
expect:
  - { from: "Mon 08:02", running: { 130: host2 } }
  - { from: "Mon 08:00", at_most: { starts: 0 }, of: [130] }
