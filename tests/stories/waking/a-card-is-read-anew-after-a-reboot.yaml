# host2 boots a kernel whose driver has no Wake-on-LAN, shortly before its lease ends. What was read before the reboot no
# longer counts, so the owner hears that host2 will stay on, and no time for its power-off.
home: reference
hosts: [{ name: host2, version: "9.2.11", wol: armed, state: off }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
begins: Mon 07:55
events:
  - { at: "Mon 08:00", up: host2, for: 20m }
  - { at: "Mon 09:00", up: host2, for: 1h }
  - { at: "Mon 09:10", drain: host2, yes: true }
  - { at: "Mon 09:31", ethtool: { host: host2, wol: unsupported, for_good: true } }
  - { at: "Mon 09:31", reboot: host2 }
  - { at: "Mon 09:38", undrain: host2 }
ends: Mon 10:30
expect:
  - { from: "Mon 09:40", on: [host2] }
  - { from: "Mon 09:31", until: "Mon 09:59", warned: [unproven], of: [host2] }
