# No packet can be sent to host2, so it stays on until the UPS runs on battery.
home: reference
settings: { signals: { ups: online } }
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
    - { name: outage, hosts: [host2], rest_when: "ups = battery" }
begins: Mon 08:30
events:
  - { at: "Mon 08:35", interface_down: vmbr1 }
  - { at: "Mon 09:30", signal: { ups: battery } }
ends: Mon 09:50
expect:
  - { from: "Mon 08:30", until: "Mon 09:30", on: [host2] }
  - { at: "Mon 09:45", off: [host2] }
