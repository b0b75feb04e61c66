# The relay host3 is on now, but would be off when host2 is needed. So host2 stays on.
home: reference
guests: [{ vmid: 201, kind: vm, host: host2, disks: [{ storage: nas }], shutdown_seconds: 100 }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true, interface: vmbr1, relay: host3 }, enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [201] }, prefer: [host2], otherwise: shutdown }]
  policies:
    - { name: day, hosts: [host2], run: [{ from: "08:00", for: 1h }] }
begins: Mon 08:30
events:
  - { at: "Mon 08:32", up: host3, for: 2h }
  - { at: "Mon 08:45", interface_down: vmbr1 }
ends: Mon 09:30
expect:
  - { from: "Mon 08:30", on: [host2], running: [201] }
  - { warned: [no_sender], of: [host2] }
