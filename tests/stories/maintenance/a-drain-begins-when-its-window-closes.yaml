# The hosts' reports take 8 s, and are read before the window closes. The migration takes 45 s.
home: reference
hosts: [{ name: host2, state: off, report_seconds: 8 }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [101] }, prefer: [host2, host1] }]
  policies: [{ name: day, hosts: [host2], run: [{ from: "0 8 * * *", for: 2h }] }]
begins: Mon 07:30
ends: Mon 10:05
expect:
  - { at: "Mon 09:59:59", running: { 101: host2 } }
  - { at: "Mon 10:00:48", running: { 101: host1 } }
  - { at: "Mon 10:03", off: [host2] }
