# host3 cannot list its storages after its boot. The status soon shows that, and spot asks less often: at its usual
# pace, the 46 errors would be used up within a minute.
# This story needs the close pace.
home: reference
hosts: [{ name: host2, state: off }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
begins: Mon 09:55
events:
  - { at: "Mon 09:59", answers: { host: host3, path: /nodes/host3/storage, times: 46, how: { status: 500 } } }
  - { at: "Mon 10:00", up: host3, for: 1h }
ends: Mon 10:20
expect:
  - { at: "Mon 10:03", shown: [busy], of: [host3] }
  - { at: "Mon 10:05", shown: [busy], of: [host3] }
  - { at_most: { notices: 0 } }
