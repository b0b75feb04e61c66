# An interface is down for five minutes at the end of a window. That only delays the power-off.
home: reference
guests: [{ vmid: 201, kind: vm, host: host2, disks: [{ storage: nas }], shutdown_seconds: 100 }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true, interface: vmbr1 }, enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [201] }, prefer: [host2], otherwise: shutdown }]
  policies:
    - { name: day, hosts: [host2], run: [{ from: "08:00", for: 1h }] }
begins: Mon 08:30
events:
  - { at: "Mon 08:58", interface_down: vmbr1 }
  - { at: "Mon 09:03", interface_up: vmbr1 }
ends: Mon 09:30
expect:
  - { at: "Mon 09:02", on: [host2], running: [201] }
  - { at: "Mon 09:12", off: [host2] }
  - { from: "Mon 08:50", at_most: { notices: 0 } }
