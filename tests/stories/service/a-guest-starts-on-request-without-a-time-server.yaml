# spot runs beside a standalone host, on a machine without a hardware clock. After a power cut it
# goes on with the time at which it went down. Its clock is corrected while the VM is in use.
home: single
guests:
  - { vmid: 130, kind: vm, name: games, host: host1, state: stopped }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: medium, mac: "a8:a1:59:00:00:01", wake: { proven: true } }
  guests:
    - { match: { any: true }, otherwise: shutdown }
begins: Mon 08:00
events:
  - { at: "Mon 08:15", down: host1, yes: true }
  - { at: "Mon 09:00", spot_loses_power: 3h }
  - { at: "Mon 10:00", clock_state: unsynchronised }
  - { at: "Mon 10:00", clock_step: -3h }
  - { at: "Mon 12:05", up: 130, for: 90m, yes: true }
  - { at: "Mon 12:30", clock_step: 0s }
  - { at: "Mon 12:30", clock_state: synchronised }
ends: Mon 13:50
expect:
  - { from: "Mon 12:12", until: "Mon 13:34", running: [130] }
  - { at: "Mon 13:40", stopped: [130] }
  - { at: "Mon 13:50", off: [host1] }
