# host3 loses power for a minute during its window, and is woken again. Its guests have crashed, so the owner is told.
home: stock
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: evening, hosts: [host3], run: [{ from: "0 18 * * *", for: 4h }] }]
begins: Mon 07:30
events:
  - { at: "Mon 19:00", cut: host3 }
  - { at: "Mon 19:01", mains_back: host3 }
ends: Mon 19:30
expect:
  - { warned: [host_lost], of: [host3] }
  - { at: "Mon 19:10", on: [host3] }
