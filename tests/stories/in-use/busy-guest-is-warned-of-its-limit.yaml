# A render is still busy after 24 hours, the most that use keeps it running. Its owner is warned half an hour before.
home: single
guests: [{ vmid: 101, state: stopped }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: medium, mac: "a8:a1:59:00:00:01", wake: { proven: true }, lease: 1h }
  guests: [{ match: { any: true }, otherwise: shutdown }]
begins: Mon 07:30
events:
  - { at: "Mon 08:00", up: 101 }
  - { at: "Mon 08:10", load: { guest: 101, cpu: 90% } }
ends: Tue 08:40
expect:
  - { from: "Mon 08:05", until: "Tue 07:59", running: [101] }
  - { from: "Tue 07:25", until: "Tue 07:45", warned: [goes_off], of: [host1] }
  - { from: "Tue 08:20", off: [host1] }
