# The live quorum cannot be read. host2 stays on with its guest, and host3 is still woken when the QDevice fails.
# This story needs the close pace.
home: stock
qdevice: { algorithm: lms, votes: 2 }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  quorum: { qnetd: outside }
begins: Mon 07:00
events:
  - { at: "Mon 07:10", answers: { path: /manager_status, times: 100000, how: { status: 500 } } }
  - { at: "Mon 07:15", down: host2, yes: true }
  - { at: "Mon 08:00", qdevice: dead }
ends: Mon 08:15
expect:
  - { from: "Mon 07:10", on: [host2], running: [103] }
  - { at: "Mon 07:59", off: [host3] }
  - { at: "Mon 08:04", on: [host3] }
