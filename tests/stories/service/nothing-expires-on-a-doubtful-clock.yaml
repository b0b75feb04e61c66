# The machine of spot reboots and finds no time server until 11:00. The lease of host3 and the pause
# of host2 would end at 09:30, and last until the clock is trusted.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "08:00", for: 10h }] }
begins: Mon 08:15
events:
  - { at: "Mon 08:30", up: host3, for: 1h }
  - { at: "Mon 08:30", down: host2, for: 1h, yes: true }
  - { at: "Mon 09:00", spot_loses_power: 2m }
  - { at: "Mon 09:01", clock_state: unsynchronised }
  - { at: "Mon 11:00", clock_state: synchronised }
ends: Mon 11:45
expect:
  - { from: "Mon 09:00", until: "Mon 10:59", on: [host3], off: [host2], warned: [clock_unsure] }
  - { at: "Mon 11:45", on: [host2], off: [host3] }
