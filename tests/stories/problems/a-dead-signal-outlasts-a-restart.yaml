# A signal cannot be read, and spot is restarted. The warning is over only when the signal has a value again.
home: reference
hosts: [{ name: host2, state: off }]
settings: { signals: { builds: 0 } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
  policies: [{ name: builds, hosts: [host2], when: "builds > 0" }]
begins: Mon 09:00
events:
  - { at: "Mon 09:10", signal: { builds: null } }
  - { at: "Mon 09:50", service_down: 1m }
  - { at: "Mon 10:30", signal: { builds: 0 } }
ends: Mon 10:50
expect:
  - { until: "Mon 09:50", warned: [signal_unread], of: [host2] }
  - { from: "Mon 09:50", until: "Mon 10:29", not_over: [host2], at_most: { notices: 0 } }
  - { from: "Mon 10:30", over: [host2] }
