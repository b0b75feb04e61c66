# The owner drains the only host and opens it. Then the machine of spot loses power, which would wake a lost host.
# Nobody is alarmed, and after the repair the guests run again.
home: single
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: medium, mac: "a8:a1:59:00:00:01", wake: { proven: true }, enforce: true }
  guests:
    - { match: { any: true }, otherwise: shutdown }
  policies:
    - { name: day, hosts: [host1], run: [{ from: "08:00", to: "23:00" }] }
begins: Mon 17:30
events:
  - { at: "Mon 17:50", drain: host1, yes: true }
  - { at: "Mon 18:00", press: host1 }
  - { at: "Mon 18:15", spot_loses_power: 2m }
  - { at: "Mon 18:25", switch_on: host1 }
  - { at: "Mon 18:30", undrain: host1 }
ends: Mon 18:50
expect:
  - { from: "Mon 18:05", until: "Mon 18:24", off: [host1] }
  - { from: "Mon 18:00", at_most: { notices: 0 } }
  - { from: "Mon 18:40", on: [host1], running: [100, 101] }
