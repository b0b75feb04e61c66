# The interface fails during the drain for a test wake. The test ends, and the guest is started again.
# This is a race.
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
  - { at: "Mon 08:15", test-wake: host2, yes: true }
  - { at: "Mon 08:16", interface_down: vmbr1 }
  - { at: "Mon 08:24", interface_up: vmbr1 }
ends: Mon 08:45
expect:
  - { from: "Mon 08:00", on: [host2] }
  - { from: "Mon 08:23", running: [201] }
