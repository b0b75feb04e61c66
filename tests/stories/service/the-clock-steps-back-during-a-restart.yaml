# A time server sets the clock back by a minute while spot is restarted, just after a test wake has begun. The new
# service waits until the clock has reached the time of the last entry, so the guests are shut down once.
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
  - { at: "Mon 07:36:04", service_down: 2s }
  - { at: "Mon 07:36:05", clock_step: -56s }
ends: Mon 08:30
expect:
  - { from: "Mon 07:32", until: "Mon 07:36:55", running: [100, 101] }
  - { at_most: { shutdowns: 2 }, of: [100, 101] }
  - { at: "Mon 08:25", on: [host1], running: [100, 101] }
