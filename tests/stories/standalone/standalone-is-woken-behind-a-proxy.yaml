# While the host is off, its reverse proxy answers with an error page.
home: single
hosts: [{ name: host1, behind_proxy: true }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: medium, mac: "a8:a1:59:00:00:01", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: day, hosts: [host1], run: [{ from: "07:00", to: "18:00" }] }]
begins: Mon 12:00
ends: Tue 07:30
expect:
  - { from: "Mon 18:15", until: "Tue 06:30", off: [host1] }
  - { from: "Tue 07:05", on: [host1], running: [100, 101] }
