# A container keeps host2 on from noon. The hour of its second window does not count, but the hours before it still do.
home: reference
guests: [{ vmid: 120, kind: ct, name: trial, host: host2 }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: day, hosts: [host2], run: [{ from: "07:00", to: "12:00" }, { from: "16:00", for: 1h }] }]
begins: Mon 07:00
ends: Mon 19:45
expect:
  - { from: "Mon 07:10", until: "Mon 18:40", at_most: { notices: 0 } }
  - { from: "Mon 18:40", warned: [stays_on], of: [host2] }
