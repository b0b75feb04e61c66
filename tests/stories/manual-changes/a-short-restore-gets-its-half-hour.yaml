# A small container is restored in 40 seconds, across the end of the window. Its owner has time to start it.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: days, hosts: [host2], run: [{ from: "08:00", to: "22:00" }] }]
begins: Mon 17:30
events:
  - { at: "Mon 21:59:40", task: { host: host2, kind: vzrestore, for: 40s } }
ends: Mon 23:00
expect:
  - { until: "Mon 22:29", on: [host2] }
  - { at: "Mon 22:45", off: [host2] }
