# No API answers. The packets for host3 are lost, and its lease ends before the wake has failed.
# An hour later host3 is needed again: that is a new wake, with new packets.
home: reference
hosts: [{ name: host2, state: off }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
begins: Mon 18:50
events:
  - { at: "Mon 19:00", lose_packets: { host: host3, packets: 22 } }
  - { at: "Mon 19:00", up: host3, for: 9m }
  - { at: "Mon 19:01", api_down: { host: host1, for: 100m } }
  - { at: "Mon 20:00", up: host3, for: 30m }
ends: Mon 20:10
expect:
  - { at: "Mon 19:59", off: [host3] }
  - { at: "Mon 20:04", on: [host3] }
