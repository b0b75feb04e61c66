# The owner shuts the window of host2 with a new policy, long before its end. spot is restarted twice in the half hour of
# notice, and the host still gets all of it.
# This story needs the close pace.
home: reference
hosts: [{ name: host2, state: on }, { name: host3, state: off }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
  policies: [{ name: day, hosts: [host2], run: [{ from: "05:00", to: "23:00" }] }]
begins: Mon 09:30
events:
  - { at: "Mon 10:00", policy: { policies: [] } }
  - { at: "Mon 10:02", service_down: 5s }
  - { at: "Mon 10:10", service_down: 12m }
ends: Mon 10:45
expect:
  - { until: "Mon 10:29", on: [host2] }
  - { from: "Mon 10:42", off: [host2] }
