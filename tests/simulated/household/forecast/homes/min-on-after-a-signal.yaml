# A signal may wake host2 before its short window. Its `min_on` then ends earlier.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: "off" }]
guests: [{ vmid: 103, host: host1 }]
settings: { signals: { sun: 1 } }
policy:
  timezone: UTC
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, min_on: 2h }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies:
    - { name: sunny, hosts: [host2], when: "sun > 0", run: [{ from: "10:00", for: 1h }] }
    - { name: sync, hosts: [host2], run: [{ from: "11:00", for: 30m }] }
begins: Mon 08:00
ends: Mon 15:00
expect: []
