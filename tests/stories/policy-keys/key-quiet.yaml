# host3 is in the bedroom. No policy wakes it between ten in the evening and seven in the morning (`quiet`).
# Its window opens at six. It is woken at seven.
# On Wednesday anna requests it at half past five. It is woken at once.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, quiet: [{ from: "0 22 * * *", to: "0 7 * * *" }] }
  guests:
    - { match: { any: true }, pinned: true }
  policies:
    - { name: early, hosts: [host3], run: [{ from: "0 6 * * *", for: 4h }] }
begins: Mon 20:00
events:
  - { at: "Wed 05:20", up: host3, for: 2h, by: anna }
ends: Wed 11:30
expect:
  - { from: "Mon 20:00", until: "Tue 06:55", off: [host3] }
  - { from: "Tue 07:15", until: "Tue 09:55", on: [host3] }
  - { from: "Tue 10:45", until: "Wed 05:19", off: [host3] }
  - { from: "Wed 05:35", until: "Wed 09:55", on: [host3] }
