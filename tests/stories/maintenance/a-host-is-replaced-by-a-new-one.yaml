# The owner retires host3 and adds host4, as the manual says. Afterwards host2 and host4 sleep, and no warning is sent.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  policies: [{ name: day, hosts: [host2], run: [{ from: "08:00", to: "18:00" }] }]
begins: Mon 15:00
events:
  - { at: "Mon 15:10", up: [host2, host3], for: 2h }
  - { at: "Mon 15:20", drain: host3, yes: true }
  - { at: "Mon 15:25", down: host3, yes: true }
  - { at: "Mon 15:50", delete_node: host3 }
  - { at: "Mon 15:55", add_node: { host: host4, mac: "a8:a1:59:00:00:04" } }
  - at: "Mon 15:57"
    policy:
      hosts:
        host1: { tier: low }
        host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
        host4: { tier: medium, mac: "a8:a1:59:00:00:04" }
      policies: [{ name: day, hosts: [host2, host4], run: [{ from: "08:00", to: "18:00" }] }]
  - { at: "Mon 15:58", service_down: 2s }
  - { at: "Mon 16:00", undrain: host3 }
ends: Mon 21:00
expect:
  - { at: "Mon 17:55", on: [host2, host4] }
  - { at: "Mon 21:00", off: [host2, host4] }
