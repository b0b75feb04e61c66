# host3 takes the vote from host2, so the reply must not say that it goes off after 40 minutes.
home: stock
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { any: true }, otherwise: shutdown }
begins: Mon 09:45
events:
  - { at: "Mon 10:00", down: host3 }
  - { at: "Mon 10:20", down: host2, for: 8h }
  - { at: "Mon 10:30", up: host3, for: 40m }
ends: Mon 19:00
expect:
  - { from: "Mon 11:00", until: "Mon 17:55", on: [host3], off: [host2] }
  - { at: "Mon 18:55", on: [host2], off: [host3] }
