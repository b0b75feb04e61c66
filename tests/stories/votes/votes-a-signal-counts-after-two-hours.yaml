# Builds keep host3 on, and nobody knows for how long. After two hours it takes the vote.
# When they end, it stays on until host2 is a member.
home: stock
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, lease: 10m }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { tag: build }, prefer: [host2], otherwise: shutdown }
  policies:
    - { name: builds, hosts: [host3], when: "builds > 0" }
settings: { signals: { builds: 0 } }
begins: Mon 08:30
events:
  - { at: "Mon 09:00", signal: { builds: 3 } }
  - { at: "Mon 13:00", signal: { builds: 0 } }
ends: Mon 14:30
expect:
  - { from: "Mon 08:30", until: "Mon 11:00", on: [host2] }
  - { from: "Mon 11:45", until: "Mon 13:10", on: [host3], off: [host2] }
  - { from: "Mon 14:00", on: [host2], off: [host3] }
  - { at_most: { seconds_without_quorum: 0 } }
