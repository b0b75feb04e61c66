# After the wake, guest 131 waits while PVE sits out the startup delay of guest 130. That is an ordinary start.
home: reference
hosts: [{ name: host3, state: off }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [130, 131] }, prefer: [host2], otherwise: shutdown }]
  policies: [{ name: day, hosts: [host2], run: [{ from: "08:00", for: 1h }, { from: "10:00", for: 1h }] }]
begins: Mon 08:50
guests:
  - { vmid: 130, kind: vm, host: host2, onboot: true, startup: { order: 1, up: 180 }, disks: [{ storage: nas }] }
  - { vmid: 131, kind: vm, host: host2, disks: [{ storage: nas }] }
ends: Mon 10:15
expect:
  - { at: "Mon 09:30", off: [host2] }
  - { at: "Mon 10:15", running: [130, 131] }
