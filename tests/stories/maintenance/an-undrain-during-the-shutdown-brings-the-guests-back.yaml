# host2 is drained in its window and turned off. It is undrained while it shuts down, so it is woken again.
home: reference
guests: [{ vmid: 130, kind: vm, name: office, host: host2, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { vmid: [130] }, otherwise: shutdown }]
  policies: [{ name: day, hosts: [host2], run: [{ from: "08:00", to: "18:00" }] }]
begins: Mon 08:30
events:
  - { at: "Mon 08:40", drain: host2 }
  - { at: "Mon 09:10", down: host2 }
  - { at: "Mon 09:10:12", undrain: host2 }
ends: Mon 09:25
expect:
  - { at: "Mon 09:24", running: { 130: host2 } }
