# host2 sleeps without traffic, and is woken again at once. A download from its own share outlasts that
# request, although the last reading of its history is less than ten minutes old.
# This is a race.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: off, boot_seconds: 30 }, { name: host3, state: off }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", min_on: 1m }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: hours, hosts: [host2], run: [{ from: "22:00", to: "23:00" }] }]
begins: Mon 21:30
events:
  - { at: "Mon 23:02", up: host2, for: 6m }
  - { at: "Mon 23:04", load: { host: host2, cpu: 3%, network: 5 MB/s } }
  - { at: "Mon 23:40", load: { host: host2, cpu: 1%, network: 20 kB/s } }
ends: Tue 01:00
expect:
  - { from: "Mon 23:05", until: "Mon 23:40", on: [host2] }
  - { from: "Tue 00:30", off: [host2] }
