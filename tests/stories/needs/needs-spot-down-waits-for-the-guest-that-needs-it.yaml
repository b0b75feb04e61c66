# anna switches host2 off, whose database the wiki on host3 needs: it stays on. When she switches host3 off too, both go.
home: reference
hosts: [{ name: host2, state: on }, { name: host3, state: on }]
guests:
  - { vmid: 140, kind: ct, name: database, host: host2 }
  - { vmid: 151, kind: ct, name: wiki, host: host3, needs: [140] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { name: wiki }, otherwise: shutdown, needs: database }
    - { match: { name: database }, otherwise: shutdown }
begins: Mon 08:50
events:
  - { at: "Mon 09:00", down: host2, by: anna, yes: true }
  - { at: "Mon 09:10", down: host3, by: anna, yes: true }
ends: Mon 09:20
expect:
  - { until: "Mon 09:09", running: [140, 151] }
  - { at: "Mon 09:05", told: [140] }
  - { at: "Mon 09:15", off: [host2, host3] }
