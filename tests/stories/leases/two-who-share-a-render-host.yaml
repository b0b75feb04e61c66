# anna wakes host3 by an app, and bert requests it too. Her unconfirmed `spot down` leaves his lease until one.
# On Tuesday bert releases his lease; anna's stays. In the evening bert confirms the end of hers.
home: reference
hosts:
  - { name: host2, state: off }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, knock: true }
  guests:
    - { match: { any: true }, pinned: true }
  policies:
    - { name: mornings, hosts: [host3], run: [{ from: "0 8 * * *", for: 4h }] }
begins: Mon 16:00
events:
  - { at: "Mon 18:00", knock: host3 }
  - { at: "Mon 19:00", up: host3, for: 6h, by: bert, because: compiling }
  - { at: "Mon 20:00", down: host3, by: anna }
  - { at: "Tue 13:30", up: host3, for: 1h, by: anna }
  - { at: "Tue 13:31", up: host3, for: 3h, by: bert }
  - { at: "Tue 14:00", release: host3, by: bert }
  - { at: "Tue 18:00", up: host3, for: 4h, by: anna }
  - { at: "Tue 19:00", down: host3, by: bert, yes: true }
ends: Wed 10:00
expect:
  - { from: "Mon 18:10", until: "Tue 00:55", on: [host3] }
  - { from: "Tue 01:45", until: "Tue 07:45", off: [host3] }
  - { from: "Tue 08:10", until: "Tue 11:55", on: [host3] }
  - { from: "Tue 12:45", until: "Tue 13:28", off: [host3] }
  - { from: "Tue 13:45", until: "Tue 14:28", on: [host3] }
  - { from: "Tue 15:15", until: "Tue 17:55", off: [host3] }
  - { at: "Tue 18:15", on: [host3] }
  - { from: "Tue 19:30", until: "Wed 07:45", off: [host3] }
  - { at: "Wed 08:15", on: [host3] }
  - { warned: [lease_ended], of: [host3] }
