# Updates run on the first Wednesday of a month, and the archive on its last Friday. In this week, 5 to 11 January,
# Wednesday is the first one, Thursday is the second, and Friday is not the last: host3 is on once, and host2 never.
home: reference
hosts: [{ name: host2, state: off }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  policies:
    - { name: updates, hosts: [host3], run: [{ from: "0 20 * * Wed#1,Thu#1", to: "0 23 * * *" }] }
    - { name: archive, hosts: [host2], run: [{ from: "0 9 * * Fri#L", for: 4h }] }
begins: Tue 08:00
events: []
ends: Fri 14:00
expect:
  - { from: "Tue 08:00", until: "Wed 19:45", off: [host3] }
  - { from: "Wed 20:00", until: "Wed 22:59", on: [host3] }
  - { from: "Wed 23:30", off: [host3] }
  - { from: "Tue 08:00", off: [host2] }
