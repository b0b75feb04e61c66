# host2 joins while the QDevice is away, so PVE caches that there is no quorum. host3 does not boot.
# When the QDevice returns, the cluster works again, although PVE's status does not show it.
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
  - { at: "Mon 07:10", down: host2, yes: true }
  - { at: "Mon 07:50", no_boot: host3 }
  - { at: "Mon 08:00", qdevice: dead }
  - { at: "Mon 08:10", qdevice: alive }
  - { at: "Mon 08:11", up: 103, for: 1h, yes: true }
ends: Mon 08:30
expect:
  - { at: "Mon 08:09", stopped: [103] }
  - { at: "Mon 08:15", running: [103] }
