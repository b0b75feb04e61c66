# A booking skips the beginning of the window that would have ended `spot down`. The host is on for the rest of it.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: day, hosts: [host2], run: [{ from: "07:00", to: "09:00" }, { from: "10:00", to: "14:00" }] }]
begins: Mon 07:30
events:
  - { at: "Mon 07:40", down: host2, from: "Mon 09:30", for: 90m }
  - { at: "Mon 08:00", down: host2 }
ends: Mon 11:30
expect:
  - { from: "Mon 08:15", until: "Mon 10:50", off: [host2] }
  - { from: "Mon 11:15", on: [host2] }
