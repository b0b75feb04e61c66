# spot cannot send packets, but host2 also has a BMC. So it sleeps, and is woken.
home: reference
hosts: [{ name: host2, bmc: true }]
guests: [{ vmid: 201, kind: vm, host: host2, disks: [{ storage: nas }], shutdown_seconds: 100 }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true, interface: vmbr1, by: [packet, bmc-host2] }, enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [201] }, prefer: [host2], otherwise: shutdown }]
  policies:
    - { name: day, hosts: [host2], run: [{ from: "08:00", for: 1h }] }
begins: Mon 08:30
events:
  - { at: "Mon 08:35", interface_down: vmbr1 }
  - { at: "Mon 09:30", up: host2, for: 2h }
ends: Mon 09:50
expect:
  - { at: "Mon 09:10", off: [host2] }
  - { at: "Mon 09:45", on: [host2] }
