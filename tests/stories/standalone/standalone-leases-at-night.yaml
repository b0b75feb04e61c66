# While the only host is off, nobody can be asked for its guests. A lease for one guest wakes the host
# all the same, and starts only that guest; a lease of the host brings the others.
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
  - { at: "Mon 23:00", up: 101, for: 1h, by: anna }
  - { at: "Tue 01:00", up: host1, for: 1h, by: ben }
ends: Tue 02:30
expect:
  - { at: "Mon 22:55", off: [host1] }
  - { from: "Mon 23:05", until: "Mon 23:59", running: [101], stopped: [100] }
  - { at: "Tue 00:55", off: [host1] }
  - { from: "Tue 01:05", until: "Tue 01:59", running: [100, 101] }
  - { at: "Tue 02:20", off: [host1] }
