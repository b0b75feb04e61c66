# A new policy ends the window of host2 at 10:00, and its power-off is announced for 10:30. spot is restarted at 10:25,
# which changes nothing.
# This story needs the close pace.
home: reference
hosts: [{ name: host2, state: on }, { name: host3, state: off }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "05:00", to: "23:00" }] }
begins: Mon 05:30
events:
  - { at: "Mon 10:00", policy: { policies: [] } }
  - { at: "Mon 10:25", service_down: 5s }
ends: Mon 11:30
expect:
  - { until: "Mon 10:29", on: [host2] }
  - { from: "Mon 10:42", off: [host2] }
