# Last night's `spot down` has been carried out, and is no command to power the host off today. The host stays on,
# because its NIC can no longer wake it.
home: single
hosts: [{ name: host1, version: "9.2.11", wol: armed }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: medium, mac: "a8:a1:59:00:00:01" }
  guests:
    - { match: { any: true }, otherwise: shutdown }
  policies:
    - { name: evening, hosts: [host1], run: [{ from: "18:00", to: "22:00" }] }
begins: Mon 18:30
events:
  - { at: "Mon 21:30", down: host1, yes: true }
  - { at: "Tue 10:00", up: host1, for: 2h }
  - { at: "Tue 10:15", ethtool: { host: host1, wol: unsupported, for_good: true } }
  - { at: "Tue 10:16", reboot: host1 }
ends: Tue 19:00
expect:
  - { warned: [unproven], of: [host1] }
  - { at: "Tue 13:00", on: [host1] }
  - { at: "Tue 18:30", on: [host1], running: { 100: host1 } }
