# The whole house loses power in the window of the only host. The machine of spot has booted anew, which shows the
# outage, so the host is not taken to be open for repair.
home: single
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: medium, mac: "a8:a1:59:00:00:01", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies:
    - { name: day, hosts: [host1], run: [{ from: "07:00", to: "22:00" }] }
begins: Mon 10:00
events:
  - { at: "Mon 11:00", cut: host1 }
  - { at: "Mon 11:00", spot_loses_power: 21m }
  - { at: "Mon 11:20", mains_back: host1 }
ends: Mon 11:45
expect:
  - { from: "Mon 11:30", on: [host1], running: [100, 101] }
