# Only host2 still has the vote of the QDevice, so it stays on.
# This story needs the close pace.
home: pair
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
  quorum: { qnetd: outside }
  policies: [{ name: day, hosts: [host2], run: [{ from: "07:00", for: 5h }] }]
begins: Mon 07:00
events:
  - { at: "Mon 11:30", qdevice_daemon: { host: host1, runs: false } }
  - { at: "Mon 11:50", drain: host2, yes: true }
  - { at: "Mon 11:55", down: host2, yes: true }
ends: Mon 13:00
expect:
  - { from: "Mon 07:10", on: [host2] }
  - { from: "Mon 11:30", warned: [device_silent] }
  - { from: "Mon 11:40", at_most: { notices: 0 } }
