# A host was shut down for a repair. Taking back a later `spot down` does not power it on, even with --yes.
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
  - { at: "Mon 07:40", press: host2 }
  - { at: "Mon 08:00", down: host2, for: 5h }
  - { at: "Mon 08:05", undo: host2, yes: true }
ends: Mon 08:15
expect:
  - { from: "Mon 07:50", off: [host2] }
