# Two hosts and a working QDevice. host2 is off; spot is updated at 03:00.
# host2 is not woken: one host and the QDevice are quorate.
home: pair
hosts:
  - { name: host2, state: off }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
  guests:
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
  quorum: { qnetd: outside }
begins: Mon 20:00
events:
  - { at: "Tue 03:00", service_down: 2m }
  - { at: "Wed 03:00", service_down: 2m }
ends: Wed 07:00
expect:
  - { from: "Mon 20:00", until: "Tue 02:59", off: [host2] }
  - { from: "Tue 02:59", until: "Tue 07:45", off: [host2] }
  - { from: "Tue 18:45", off: [host2] }
