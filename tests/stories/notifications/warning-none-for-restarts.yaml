# spot is restarted three times while it is set up. host2 is drained and so stays on.
# Only the first start sends a notice.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
begins: Mon 07:30
events:
  - { at: "Mon 07:33", service_down: 5s }
  - { at: "Mon 07:35", down: host2, yes: true }
  - { at: "Mon 07:35", drain: host2, yes: true }
  - { at: "Mon 07:45", service_down: 5s }
  - { at: "Mon 08:30", service_down: 1h }
ends: Mon 10:30
expect:
  - { on: [host2] }
  - { from: "Mon 07:31", at_most: { notices: 0 } }
