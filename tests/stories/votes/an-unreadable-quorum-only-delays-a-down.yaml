# The live quorum cannot be read for a while after `spot down`. The guest runs until it can, and then host2 goes off.
# This story needs the close pace.
# The HA inhibitor, which reads the same response, is switched off.
home: reference
guests: [{ vmid: 201, kind: ct, name: films, host: host2 }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, inhibit: { ha: false } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [201] }, otherwise: shutdown }]
  policies:
    - { name: days, hosts: [host2], run: [{ from: "08:00", to: "10:00" }] }
begins: Mon 08:30
events:
  - { at: "Mon 09:00", answers: { path: /manager_status, times: 30, how: { status: 500 } } }
  - { at: "Mon 09:01", down: host2, yes: true }
ends: Mon 09:50
expect:
  - { from: "Mon 09:00", until: "Mon 09:04", on: [host2], running: [201] }
  - { at: "Mon 09:45", off: [host2] }
