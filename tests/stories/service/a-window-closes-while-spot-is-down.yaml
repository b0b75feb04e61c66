# The end of a window was known beforehand, so its host goes off as soon as `spot` is back.
home: reference
hosts: [{ name: host2, state: off }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: day, hosts: [host2], run: [{ from: "0 8 * * *", for: 2h }] }]
begins: Mon 07:30
events: [{ at: "Mon 09:00", service_down: 2h }]
ends: Mon 11:10
expect:
  - { at: "Mon 10:59", on: [host2] }
  - { at: "Mon 11:05", off: [host2] }
