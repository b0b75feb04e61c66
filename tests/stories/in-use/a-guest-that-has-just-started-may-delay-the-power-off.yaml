# The end of the request is announced before the load of the guest can show that it is in use.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: off }]
guests: [{ vmid: 103, state: stopped, onboot: true }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown, in_use: wait }]
begins: Mon 19:00
events:
  - { at: "Mon 20:00", boot_slow: { host: host2, by: 6m } }
  - { at: "Mon 20:00", up: host2, for: 20m }
  - { at: "Mon 20:09", load: { guest: 103, cpu: 40% } }
  - { at: "Mon 21:00", load: { guest: 103, cpu: 1% } }
ends: Mon 22:00
expect:
  - { from: "Mon 20:10", until: "Mon 21:00", running: [103] }
  - { at: "Mon 21:50", off: [host2] }
