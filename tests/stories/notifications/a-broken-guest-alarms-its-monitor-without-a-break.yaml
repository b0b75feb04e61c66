# Guest 131 no longer starts on its host. spot keeps trying.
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
guests: [{ vmid: 131, kind: vm, host: host2, starts_on: [host3], disks: [{ storage: nas }] }]
ends: Mon 10:45
expect:
  - { from: "Mon 09:30", stopped: [131] }
  - { warned: [guest_waits], of: [131] }
