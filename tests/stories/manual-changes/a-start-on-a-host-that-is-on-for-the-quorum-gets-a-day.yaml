# Default votes. host3 is woken for its vote when host2 is sent off. An idle VM that is started there runs for a day,
# although host2 is back after some hours.
home: stock
hosts: [{ name: host3, state: off }]
guests: [{ vmid: 411, kind: vm, name: desk, host: host3, state: stopped, disks: [{ storage: local-lvm }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
begins: Mon 01:00
events:
  - { at: "Mon 08:00", up: host3, for: 1h }
  - { at: "Mon 08:15", down: host2, for: 5h, yes: true }
  - { at: "Mon 10:00", start_guest: 411 }
  - { at: "Mon 14:00", up: host2, for: 30h }
ends: Tue 13:00
expect:
  - { from: "Mon 10:05", until: "Tue 09:55", running: [411] }
  - { at: "Tue 12:30", off: [host3] }
  - { warned: [goes_off], of: [host3] }
