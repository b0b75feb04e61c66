# A test wake is refused while no packet can be sent, and does not begin later by itself.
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
begins: Mon 08:00
events:
  - { at: "Mon 08:05", interface_down: vmbr1 }
  - { at: "Mon 08:07", test-wake: host2, yes: true }
  - { at: "Mon 08:10", interface_up: vmbr1 }
ends: Mon 08:40
expect:
  - { from: "Mon 08:00", on: [host2], running: [201] }
