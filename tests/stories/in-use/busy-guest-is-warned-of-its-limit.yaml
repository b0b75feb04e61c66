# A render is still busy 23 hours after its lease, which is its `at_most`. Its owner is warned half an hour before.
home: single
guests: [{ vmid: 101, state: stopped }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: medium, mac: "a8:a1:59:00:00:01", wake: { proven: true }, lease: 1h }
  guests: [{ match: { any: true }, otherwise: shutdown, in_use: { at_most: 23h } }]
begins: Mon 07:30
events:
  - { at: "Mon 08:00", up: 101 }
  - { at: "Mon 08:10", load: { guest: 101, cpu: 90% } }
ends: Tue 08:40
expect:
  - { from: "Mon 08:05", until: "Tue 07:59", running: [101] }
  - { from: "Tue 07:25", until: "Tue 07:45", warned: [goes_off], of: [101] }
  - { from: "Tue 08:20", off: [host1] }
