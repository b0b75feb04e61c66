# A host does not wake. That is not over when its window closes, and is no news in the next one. It is over when the
# host is up.
home: reference
hosts: [{ name: host2, state: off }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: day, hosts: [host2], run: [{ from: "08:00", to: "10:00" }] }]
begins: Mon 07:00
events:
  - { at: "Mon 07:05", change_mac: { host: host2, mac: "a8:a1:59:00:00:22" } }
  - { at: "Tue 09:00", switch_on: host2 }
ends: Tue 09:25
expect:
  - { until: "Mon 08:15", warned: [wake_failing], of: [host2] }
  - { until: "Tue 09:00", not_over: [host2], at_most: { notices: 1 } }
  - { from: "Tue 09:00", over: [host2] }
