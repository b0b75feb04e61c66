# spot is stopped while host2 boots for its window, and returns after that window has closed. The wake has worked, and
# host2 is powered off again.
home: reference
hosts: [{ name: host2, state: off }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  policies: [{ name: day, hosts: [host2], run: [{ from: "08:00", to: "09:00" }] }]
begins: Mon 07:40
events:
  - { at: "Mon 07:56:10", service_down: 2h }
ends: Mon 10:50
expect:
  - { at: "Mon 10:49", off: [host2] }
