# After an update the network card no longer supports magic packets. The host stays on, and spot warns.
home: reference
hosts: [{ name: host2, version: "9.2.11", wol: armed, state: off }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: day, hosts: [host2], run: [{ from: "08:00", for: 4h }] }]
begins: Mon 07:30
events:
  - { at: "Tue 09:00", ethtool: { host: host2, wol: unsupported, for_good: true } }
  - { at: "Tue 09:01", reboot: host2 }
ends: Wed 09:00
expect:
  - { from: "Tue 09:10", until: "Wed 08:30", on: [host2] }
  - { from: "Tue 09:10", until: "Tue 12:30", warned_of: [host2] }
  - { not_over: [host2] }
  - { warned: [unproven], of: [host2] }
