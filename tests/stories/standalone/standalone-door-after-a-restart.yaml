# spot is restarted while the only host is off. It still knows the guests, so a door wakes the host for
# its guest, and the window in the morning opens as usual. Nothing is reported.
home: single
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: medium, mac: "a8:a1:59:00:00:01", wake: { proven: true }, enforce: true }
  guests:
    - { match: { any: true }, otherwise: shutdown }
  policies:
    - { name: by-day, hosts: [host1], run: [{ from: "0 7 * * *", to: "0 22 * * *" }] }
settings:
  doors: { media: { guest: 100, idle: 20m } }
begins: Tue 00:30
events:
  - { at: "Tue 01:30", service_down: 10m }
  - { at: "Tue 02:00", door: media }
  - { at: "Tue 04:00", service_down: 10m }
ends: Tue 07:20
expect:
  - { from: "Tue 01:20", until: "Tue 01:59", off: [host1] }
  - { from: "Tue 02:04", until: "Tue 02:19", running: [100], stopped: [101] }
  - { from: "Tue 02:40", until: "Tue 06:45", off: [host1] }
  - { at: "Tue 07:05", running: [100, 101] }
  - { from: "Tue 01:20", at_most: { notices: 0 } }
