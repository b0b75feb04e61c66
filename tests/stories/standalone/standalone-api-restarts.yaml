# The API of the only host is away for some seconds, and later for some minutes. No guest is touched, and
# the short gap is not reported.
home: single
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: medium, mac: "a8:a1:59:00:00:01", wake: { proven: true }, enforce: true }
  guests:
    - { match: { any: true }, otherwise: shutdown }
  policies:
    - { name: by-day, hosts: [host1], run: [{ from: "0 7 * * *", to: "0 22 * * *" }] }
begins: Mon 10:00
events:
  - { at: "Mon 11:00", api_down: { host: host1, for: 40s } }
  - { at: "Mon 12:00", api_down: { host: host1, for: 12m } }
ends: Mon 13:00
expect:
  - { on: [host1], running: [100, 101], at_most: { shutdowns: 0, starts: 0 } }
  - { until: "Mon 11:59", at_most: { notices: 0 } }
  - { at: "Mon 12:06", told: [host1] }
