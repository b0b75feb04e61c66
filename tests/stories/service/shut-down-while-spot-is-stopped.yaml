# spot is stopped for half an hour. Meanwhile a person shuts host2 down inside its window, to work on it.
# PVE still lists the task of the shutdown.
# host2 stays off until its window on Tuesday, as if spot had seen the shutdown.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events:
  - { at: "Mon 10:00", service_down: 30m }
  - { at: "Mon 10:05", press: host2 }
ends: Tue 09:30
expect:
  - { from: "Mon 10:07", until: "Tue 07:45", off: [host2] }
  - { at: "Tue 08:15", on: [host2] }
