# host3 is shut down by its button, woken, and shut down again. When it is switched on by its button, the schedule
# applies again.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { any: true }, pinned: true }
  policies:
    - { name: days, hosts: [host3], run: [{ from: "0 8 * * *", to: "0 23 * * *" }] }
begins: Mon 07:30
events:
  - { at: "Mon 10:00", press: host3 }
  - { at: "Mon 11:00", up: host3, for: 40m, by: anna }
  - { at: "Mon 11:30", press: host3 }
  - { at: "Mon 13:00", press: host3 }
ends: Mon 23:30
expect:
  - { from: "Mon 11:35", until: "Mon 12:59", off: [host3] }
  - { from: "Mon 13:10", until: "Mon 22:55", on: [host3] }
