# The first readings after the window fail, and the sleep waits for one that works.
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
  - { at: "Mon 22:55", answers: { path: host2/rrddata, times: 4, how: { status: 500 } } }
  - { at: "Tue 00:30", load: { host: host2, network: 20 kB/s } }
ends: Tue 02:00
expect:
  - { at: "Mon 23:01", shown: [unread], of: [host2] }
  - { from: "Mon 22:00", until: "Tue 00:45", on: [host2] }
  - { from: "Tue 01:00", off: [host2] }
