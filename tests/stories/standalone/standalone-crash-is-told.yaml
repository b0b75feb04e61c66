# The only host crashes, which is reported. It may as well have been shut down to be opened, so its open
# window does not wake it when it has power again; a command does, and its guests run again.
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
  - { at: "Mon 11:00", crash: host1 }
  - { at: "Mon 11:20", cut: host1 }
  - { at: "Mon 11:21", mains_back: host1 }
  - { at: "Mon 12:00", up: host1, for: 1h }
ends: Mon 12:30
expect:
  - { at: "Mon 11:05", told: [host1] }
  - { from: "Mon 11:22", until: "Mon 11:59", off: [host1] }
  - { at: "Mon 12:05", running: [100, 101] }
