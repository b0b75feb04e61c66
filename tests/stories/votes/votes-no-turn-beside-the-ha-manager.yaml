# The HA manager looks after a guest. Its watchdog would not outlast a loss of quorum, so host2 keeps the vote.
home: stock
guests: [{ vmid: 100, ha: started }]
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
  quorum: { spare: 0 }
begins: Mon 08:30
ends: Mon 11:00
expect:
  - { warned: [ha_no_spare_vote] }
  - { on: [host2], running: [103] }
  - { from: "Mon 09:05", on: [host3] }
