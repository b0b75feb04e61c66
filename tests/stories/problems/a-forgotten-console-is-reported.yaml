# A shell tab is left open after a lease of one hour. By morning host3 is off, or anna has been warned.
home: stock
hosts:
  - { name: host1, votes: 3 }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low, watts: 12 }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, watts: 40 }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, watts: 110 }
  guests:
    - { match: { any: true }, otherwise: shutdown }
begins: Mon 14:00
events:
  - { at: "Mon 19:00", up: host3, for: 1h, by: anna }
  - { at: "Mon 19:10", task: { host: host3, kind: vncshell, for: 30h } }
ends: Tue 08:00
expect:
  - { from: "Tue 01:50", warned_of: [host3] }
