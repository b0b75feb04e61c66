# A host loses power and comes back, but its API does not. Its loss is over only once the host works again.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  policies: [{ name: day, hosts: [host2], run: [{ from: "08:00", to: "18:00" }] }]
begins: Mon 09:00
events:
  - { at: "Mon 10:00", cut: host2 }
  - { at: "Mon 10:01", api_down: { host: host2, for: 1h } }
  - { at: "Mon 10:06", switch_on: host2 }
ends: Mon 11:45
expect:
  - { warned: [host_lost], of: [host2] }
  - { from: "Mon 10:00", until: "Mon 11:00", not_over: [host2] }
  - { from: "Mon 11:00", until: "Mon 11:45", over: [host2] }
