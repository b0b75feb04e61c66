# The API of a host is unusable, so it cannot be powered off. The owner is warned in the same night.
home: reference
hosts: [{ name: host2, state: off }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: day, hosts: [host2], run: [{ from: "08:00", to: "18:00" }] }]
begins: Mon 16:30
events:
  - { at: "Mon 17:00", api_down: { host: host2, for: 38h } }
ends: Tue 00:40
expect:
  - { from: "Mon 17:00", until: "Tue 00:30", warned_of: [host2] }
  - { not_over: [host2] }
