# The first start while host2 is on: one notice says until when it stays on.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
begins: Mon 07:30
ends: Mon 08:30
expect: [{ from: "Mon 07:30", until: "Mon 08:29", at_most: { notices: 1 } }]
