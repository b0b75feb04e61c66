# Something on the host never stops sending.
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
ends: Wed 01:00
expect:
  - { from: "Mon 22:00", until: "Tue 22:55", on: [host2] }
  - { at: "Tue 03:00", shown: [task_running], of: [host2] }
  - { warned: [stays_on], of: [host2] }
  - { from: "Tue 23:45", off: [host2] }
