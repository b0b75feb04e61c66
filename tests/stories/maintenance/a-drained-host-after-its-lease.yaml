# host3 is drained, and switched off by its button. Its owner wakes it for two hours, and keeps working. It goes off
# only
# when a person requests it.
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
  - { at: "Mon 10:00", drain: host3, by: anna, yes: true }
  - { at: "Mon 11:00", press: host3 }
  - { at: "Mon 12:00", up: host3, for: 2h, by: anna }
ends: Mon 22:30
expect:
  - { from: "Mon 12:10", until: "Mon 22:20", on: [host3] }
