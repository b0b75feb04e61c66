# host3 is woken for its vote while host2 is tested. Nobody uses the guest that starts with it.
home: stock
guests: [{ vmid: 120, kind: ct, name: games, host: host3, state: stopped, onboot: true }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [103, 120] }, otherwise: shutdown }]
  policies: [{ name: day, hosts: [host2], run: [{ from: "08:00", to: "20:00" }] }]
begins: Mon 09:00
events:
  - { at: "Mon 09:30", test-wake: host2, yes: true }
ends: Mon 11:00
expect:
  - { at: "Mon 09:45", running: { 120: host3 } }
  - { at: "Mon 10:55", on: [host2], off: [host3] }
  - { from: "Mon 09:29", at_most: { notices: 0 } }
