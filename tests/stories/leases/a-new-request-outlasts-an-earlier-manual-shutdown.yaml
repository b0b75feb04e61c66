# The owner shuts host3 down during a lease, and asks for it again two minutes later.
# When the host is back, that shutdown must not end the new request along with the old one.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
begins: Mon 09:00
events:
  - { at: "Mon 09:01", up: host3, for: 30m }
  - { at: "Mon 09:10", press: host3 }
  - { at: "Mon 09:13", up: host3, for: 2h }
ends: Mon 11:00
expect:
  - { from: "Mon 09:20", on: [host3] }
