# The spare vote that HA gets by default holds up neither `spot down`, a test wake nor a drain. Afterwards the host is
# on for it again, without a warning. Meanwhile the other host stays on.
home: equals
guests: [{ vmid: 101, ha: started }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
begins: Mon 08:00
events:
  - { at: "Mon 09:00", down: host3, for: 2h }
  - { at: "Mon 12:00", test-wake: host3, yes: true }
  - { at: "Mon 14:00", drain: host3 }
  - { at: "Mon 14:30", down: host3 }
ends: Mon 15:00
expect:
  - { on: [host1, host2] }
  - { from: "Mon 09:10", until: "Mon 10:55", off: [host3] }
  - { from: "Mon 11:10", until: "Mon 12:00", on: [host3] }
  - { at: "Mon 12:01", off: [host3] }
  - { from: "Mon 12:30", until: "Mon 14:30", on: [host3] }
  - { from: "Mon 14:45", off: [host3] }
