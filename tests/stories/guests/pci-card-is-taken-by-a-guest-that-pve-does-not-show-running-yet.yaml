# The owner starts the Windows VM, and seconds later anna asks for the other VM with the same graphics card. PVE still
# reports the first one as stopped. No start is tried until the card is free.
home: reference
hosts: [{ name: host2, state: on }, { name: host3, state: off }]
guests:
  - { vmid: 140, kind: vm, name: windows, host: host2, state: stopped, hostpci: ["0000:01:00"] }
  - { vmid: 141, kind: vm, name: linux, host: host2, state: stopped, hostpci: ["0000:01:00"] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [140, 141] }, prefer: [host2], otherwise: shutdown }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "07:00", to: "12:00" }] }
begins: Mon 08:50
events:
  - { at: "Mon 09:00:01", start_guest: 140 }
  - { at: "Mon 09:00:02", up: 141, for: 1h, by: anna }
  - { at: "Mon 09:10", stop_guest: 140 }
ends: Mon 09:15
expect:
  - { until: "Mon 09:09", at_most: { starts: 0 } }
  - { from: "Mon 09:12", running: [141] }
