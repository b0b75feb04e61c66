# A lost standalone host is woken only for a new reason. Its lease ends before the next try would be due, so none is
# announced, although its window is still open.
home: single
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: medium, mac: "a8:a1:59:00:00:01", wake: { proven: true } }
  policies: [{ name: day, hosts: [host1], run: [{ from: "08:00", for: 10h }] }]
begins: Mon 08:10
events:
  - { at: "Mon 08:20", cut: host1 }
  - { at: "Mon 08:40", up: host1, for: 13m, yes: true }
ends: Mon 09:20
expect:
  - { from: "Mon 08:40", warned: [wake_failing], of: [host1] }
