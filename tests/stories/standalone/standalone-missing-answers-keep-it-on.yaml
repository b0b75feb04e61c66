# The only host stays on while it does not say whether it is in a cluster, and while it has a guest that
# the token cannot see.
home: single
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: medium, mac: "a8:a1:59:00:00:01", wake: { proven: true }, enforce: true }
  guests:
    - { match: { any: true }, otherwise: shutdown }
  policies:
    - { name: by-day, hosts: [host1], run: [{ from: "0 7 * * *", to: "0 22 * * *" }] }
begins: Mon 21:30
events:
  - { at: "Mon 21:50", answers: { host: host1, path: /cluster/config/join, times: 4, how: { status: 500 } } }
  - { at: "Mon 22:01", hide: 100 }
  - { at: "Mon 23:00", show: 100 }
ends: Mon 23:50
expect:
  - { until: "Mon 23:00", on: [host1], running: [100, 101] }
  - { at: "Mon 22:30", told: [host1] }
  - { at: "Mon 23:45", off: [host1] }
