# The window has closed and the guests are stopped when the service dies for 40 minutes. Afterwards the host goes off at
# once: its guests are not started for another half hour, and nobody is warned.
home: single
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: medium, mac: "a8:a1:59:00:00:01", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: day, hosts: [host1], run: [{ from: "0 8 * * *", for: 10h }] }]
begins: Mon 07:30
events: [{ at: "Mon 18:00:28", service_down: 40m }]
ends: Mon 19:30
expect:
  - { from: "Mon 08:00", at_most: { starts: 0, notices: 0 } }
  - { at: "Mon 18:45", off: [host1] }
