# A live migration that fails interrupts nobody. It is tried again after growing pauses, which is no flapping.
home: reference
hosts: [{ name: host2, state: off }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [101] }, prefer: [host2, host1] }]
begins: Mon 09:00
events:
  - { at: "Mon 09:05", migration_aborted: 101 }
  - { at: "Mon 09:05", migration_aborted: 101 }
  - { at: "Mon 09:10", up: host2, for: 2h }
ends: Mon 09:40
expect:
  - { at: "Mon 09:35", running: { 101: host2 } }
