# host3 takes the vote at nine, so host2 goes off half an hour later. spot is restarted in that time.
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
    - { name: render, hosts: [host3], run: [{ from: "0 9 * * *", for: 4h }] }
begins: Mon 08:30
events:
  - { at: "Mon 09:20", service_down: 1m }
ends: Mon 10:00
expect:
  - { from: "Mon 09:40", on: [host3], off: [host2] }
  - { at_most: { seconds_without_quorum: 0 } }
