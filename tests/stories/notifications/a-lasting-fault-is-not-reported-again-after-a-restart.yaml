# A host that is still lost after a restart of spot is neither reported again nor declared over.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
begins: Mon 09:00
events:
  - { at: "Mon 09:02", cut: host2 }
  - { at: "Mon 09:15", service_down: 5s }
ends: Mon 09:25
expect:
  - { from: "Mon 09:02", until: "Mon 09:14", warned: [host_lost], of: [host2] }
  - { from: "Mon 09:15", until: "Mon 09:25", not_over: [host2], at_most: { notices: 0 } }
