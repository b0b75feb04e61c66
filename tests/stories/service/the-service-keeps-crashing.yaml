# The third crash within a short time is a warning, and further ones add none.
home: reference
hosts: [{ name: host2, state: off }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
begins: Mon 08:00
events:
  - { at: "Mon 08:10", service_down: 30s }
  - { at: "Mon 08:15", service_down: 30s }
  - { at: "Mon 08:20", service_down: 30s }
  - { at: "Mon 08:25", service_down: 30s }
  - { at: "Mon 08:30", service_down: 30s }
ends: Mon 09:00
expect:
  - { from: "Mon 08:00", until: "Mon 08:19", at_most: { notices: 0 } }
  - { from: "Mon 08:20", until: "Mon 08:22", warned: [service_crashing] }
  - { from: "Mon 08:23", at_most: { notices: 0 } }
