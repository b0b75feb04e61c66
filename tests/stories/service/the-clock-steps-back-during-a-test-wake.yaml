# A time server sets the clock back by a minute, just after a test wake has begun. The guests are shut down once,
# although the host's last report now seems newer than their shutdown.
home: single
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: medium, mac: "a8:a1:59:00:00:01", wake: { proven: true } }
  guests:
    - { match: { any: true }, otherwise: shutdown }
  policies:
    - { name: by-day, hosts: [host1], run: [{ from: "0 7 * * *", to: "0 22 * * *" }] }
begins: Mon 07:30
events:
  - { at: "Mon 07:36:03", test-wake: host1, yes: true }
  - { at: "Mon 07:36:04", clock_step: -56s }
ends: Mon 08:30
expect:
  - { at_most: { shutdowns: 2 }, of: [100, 101] }
  - { at: "Mon 08:25", on: [host1], running: [100, 101] }
