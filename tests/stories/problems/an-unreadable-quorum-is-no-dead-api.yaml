# The API of host2 returns while the live quorum cannot be read. It no longer counts as dead.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: low }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
begins: Mon 07:30
events:
  - { at: "Mon 08:00", api_down: { host: host2, for: 1h } }
  - { at: "Mon 08:30", answers: { path: /manager_status, times: 100000, how: { status: 500 } } }
ends: Mon 09:30
expect:
  - { from: "Mon 08:00", until: "Mon 08:25", warned: [not_ready], of: [host2] }
  - { from: "Mon 08:00", until: "Mon 09:00", not_over: [host2] }
  - { from: "Mon 09:00", until: "Mon 09:30", over: [host2] }
