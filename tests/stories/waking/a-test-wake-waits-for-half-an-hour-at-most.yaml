# A long task keeps host2 from going off for its test wake. The test ends, and does not begin when the task is over
# and a guest has come into use.
home: reference
guests: [{ vmid: 201, kind: ct, name: games, host: host2 }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { vmid: [201] }, otherwise: shutdown }]
  policies:
    - { name: day, hosts: [host2], run: [{ from: "08:00", to: "22:00" }] }
begins: Mon 17:00
events:
  - { at: "Mon 17:55", backup: { host: host2, guests: [201], for: 90m } }
  - { at: "Mon 18:00", test-wake: host2, yes: true }
  - { at: "Mon 19:00", load: { guest: 201, cpu: 60% } }
ends: Mon 20:30
expect:
  - { from: "Mon 17:10", until: "Mon 20:30", on: [host2], running: { 201: host2 } }
