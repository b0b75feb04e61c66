# host3 was shut down on Sunday evening. On Monday its window wakes it, and while it boots another policy comes into
# force. The pause has ended with the window and does not return.
home: reference
hosts:
  - { name: host3, state: on }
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
begins: Sun 20:00
events:
  - { at: "Sun 22:30", press: host3 }
  - at: "Mon 08:00:30"
    policy:
      policies:
        - { name: days, hosts: [host3], run: [{ from: "0 8 * * *", to: "0 23 * * *" }] }
        - { name: more, hosts: [host2], run: [{ from: "0 20 * * *", to: "0 21 * * *" }] }
ends: Mon 14:00
expect:
  - { from: "Mon 08:10", until: "Mon 13:50", on: [host3] }
