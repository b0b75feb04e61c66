# host2 is sent off for the day, and then woken for an hour. When that request ends, no wake-up packet could be sent,
# so host2 stays on until the interface is back.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { interface: vmbr1 } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "08:00", to: "20:00" }] }
begins: Mon 08:00
events:
  - { at: "Mon 08:30", down: host2, for: 10h, yes: true }
  - { at: "Mon 10:00", up: host2, for: 1h }
  - { at: "Mon 10:12", interface_down: vmbr1 }
  - { at: "Mon 12:00", interface_up: vmbr1 }
ends: Mon 13:00
expect:
  - { from: "Mon 10:10", until: "Mon 12:00", on: [host2] }
  - { warned: [no_sender], of: [host2] }
  - { at: "Mon 12:50", off: [host2] }
