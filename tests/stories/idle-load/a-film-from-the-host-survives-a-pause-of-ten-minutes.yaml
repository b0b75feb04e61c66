# The host gets twenty quiet minutes, like a guest.
home: stock
hosts: [{ name: host1, votes: 3, version: "9.1.1" }, { name: host2, state: off, version: "9.1.1" }, { name: host3, state: off, version: "9.1.1" }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 16:00
events:
  - { at: "Mon 22:00", load: { host: host2, network: 600 kB/s } }
  - { at: "Mon 23:12", load: { host: host2, network: 0 kB/s } }
  - { at: "Mon 23:22", load: { host: host2, network: 600 kB/s } }
  - { at: "Tue 00:30", load: { host: host2, network: 0 kB/s } }
ends: Tue 02:00
expect:
  - { from: "Mon 22:00", until: "Tue 00:30", on: [host2] }
  - { from: "Tue 01:15", off: [host2] }
