# PVE has no MAC address for host2, so the relay could send nothing. host2 stays on.
home: reference
hosts: [{ name: host2, wakeonlan: "" }]
guests: [{ vmid: 201, kind: vm, host: host2, disks: [{ storage: nas }], shutdown_seconds: 100 }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true, interface: vmbr1, relay: host1 }, enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [201] }, prefer: [host2], otherwise: shutdown }]
  policies:
    - { name: day, hosts: [host2], run: [{ from: "08:00", for: 1h }] }
begins: Mon 08:30
events:
  - { at: "Mon 09:00", interface_down: vmbr1 }
ends: Mon 09:30
expect:
  - { from: "Mon 08:30", on: [host2], running: [201] }
  - { warned: [no_sender], of: [host2] }
