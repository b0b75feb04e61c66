# The signal still worked hours after host2 went off, so it does not sleep with that host.
home: reference
hosts: [{ name: host2, state: off }]
settings: { signals: { encodes: 0 } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies:
    - { name: mornings, hosts: [host2], run: [{ from: "09:00", for: 2h }] }
    - { name: encodes, hosts: [host2], when: "encodes > 0" }
begins: Wed 08:30
events:
  - { at: "Wed 15:00", service_down: 2m }
  - { at: "Wed 15:01", signal: { encodes: null } }
ends: Wed 16:00
expect: [{ warned: [signal_unread], of: [host2] }]
