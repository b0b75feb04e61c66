# No wake-up packet can be sent to host2, so it stays on with its guest. The owner is warned after ten minutes.
# It goes off once the interface is back.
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
  - { at: "Mon 08:55", interface_down: vmbr1 }
  - { at: "Mon 10:00", interface_up: vmbr1 }
ends: Mon 10:30
expect:
  - { from: "Mon 08:30", until: "Mon 10:00", on: [host2], running: [201] }
  - { at: "Mon 09:03", shown: [no_sender], of: [host2] }
  - { from: "Mon 08:50", until: "Mon 09:04", at_most: { notices: 0 } }
  - { from: "Mon 09:05", until: "Mon 09:20", warned: [no_sender], of: [host2] }
  - { at: "Mon 10:15", off: [host2] }
  - { from: "Mon 10:00", over: [host2] }
