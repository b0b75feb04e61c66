# host2 is to be on ten minutes before its windows open (`ahead: 10m`), host3 is not woken before its own (`ahead: 0`).
# At nine anna switches host2 off until its next window, which opens at two. It is woken ten minutes before that, too.
home: reference
hosts:
  - { name: host2, state: off }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, ahead: 10m }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, ahead: 0 }
  guests:
    - { match: { any: true }, pinned: true }
  policies:
    - { name: day, hosts: [host2, host3], run: [{ from: "0 8,14 * * *", for: 4h }] }
begins: Mon 07:30
events:
  - { at: "Mon 09:00", down: host2, by: anna }
ends: Mon 19:30
expect:
  - { from: "Mon 07:55", until: "Mon 07:59", on: [host2], off: [host3] }
  - { from: "Mon 08:10", until: "Mon 11:55", on: [host3] }
  - { from: "Mon 09:45", until: "Mon 13:45", off: [host2] }
  - { at: "Mon 13:58", on: [host2], off: [host3] }
  - { at: "Mon 18:45", off: [host2, host3] }
