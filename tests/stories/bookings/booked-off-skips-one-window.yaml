# Two of three windows are booked off, and one of the bookings is cancelled. The other one survives a restart and the
# commands with which scripts tidy up. The host is not even woken ahead of the skipped window.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies:
    - { name: work, hosts: [host3], run: [{ from: "08:00", for: 1h }, { from: "10:00", for: 1h }, { from: "12:00", for: 2h }] }
begins: Mon 07:20
events:
  - { at: "Mon 07:25", down: host3, from: "Mon 08:00", for: 1h }
  - { at: "Mon 07:26", down: host3, from: "Mon 10:00", for: 1h }
  - { at: "Mon 07:27", down: host3, from: "Mon 11:30", until: "Mon 12:30" }
  - { at: "Mon 07:30", undo: host3, from: "Mon 10:00" }
  - { at: "Mon 07:35", undo: host3, yes: true }
  - { at: "Mon 07:40", service_down: 2m }
  - { at: "Mon 08:10", release: host3, yes: true }
  - { at: "Mon 08:11", undrain: host3 }
ends: Mon 12:45
expect:
  - { from: "Mon 07:20", until: "Mon 09:50", off: [host3] }
  - { from: "Mon 10:00", until: "Mon 11:00", on: [host3] }
  - { from: "Mon 11:10", until: "Mon 12:25", off: [host3] }
  - { at: "Mon 12:40", on: [host3] }
