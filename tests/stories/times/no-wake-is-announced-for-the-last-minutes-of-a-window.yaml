# A time off ends eight minutes before the window of host2. It is not woken for those, so no wake may be announced.
home: stock
hosts:
  - { name: host1, votes: 3 }
  - { name: host2, state: off }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", min_on: 1h, wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { any: true }, otherwise: shutdown, in_use: wait }
  policies:
    - { name: evenings, hosts: [host2], run: [{ from: "21:00", to: "22:00" }] }
begins: Mon 20:30
events:
  - { at: "Mon 20:35", down: host2, from: "Mon 20:45", until: "Mon 21:52", yes: true }
ends: Mon 22:20
expect:
  - { from: "Mon 20:30", until: "Mon 22:20", off: [host2] }
