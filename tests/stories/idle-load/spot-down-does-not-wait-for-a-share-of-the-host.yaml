# The owner sends the host off while its sleep waits for a download.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: off }, { name: host3, state: off }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: hours, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 16:00
events:
  - { at: "Mon 22:00", load: { host: host2, network: 900 kB/s } }
  - { at: "Mon 23:30", down: host2, yes: true }
ends: Tue 01:00
expect:
  - { from: "Mon 22:00", until: "Mon 23:30", on: [host2] }
  - { from: "Mon 23:40", off: [host2] }
