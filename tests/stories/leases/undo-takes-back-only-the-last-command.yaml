# A host is drained, switched off, and then woken for an hour. Each undo takes back one of these commands, so only the
# third puts the host back into service.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: day, hosts: [host2], run: [{ from: "07:00", to: "20:00" }] }]
begins: Mon 07:30
events:
  - { at: "Mon 07:35", drain: host2 }
  - { at: "Mon 07:45", down: host2, for: 7d }
  - { at: "Mon 08:05", up: host2, for: 1h }
  - { at: "Mon 08:15", undo: host2 }
  - { at: "Mon 08:40", undo: host2 }
  - { at: "Mon 08:50", undo: host2 }
ends: Mon 09:00
expect:
  - { at: "Mon 08:14", on: [host2] }
  - { from: "Mon 08:35", until: "Mon 08:49", off: [host2] }
  - { at: "Mon 08:59", on: [host2] }
