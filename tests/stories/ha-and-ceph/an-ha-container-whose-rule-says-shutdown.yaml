# An HA container is never shut down, so it keeps host2 on in spite of `spot down`. The guest that the owner has shut
# down has nothing to do with that. With both keys that the remedy names, the container moves and host2 goes off.
home: reference
guests:
  - { vmid: 130, kind: ct, name: dns, host: host2, ha: started, disks: [{ storage: nas }] }
  - { vmid: 131, kind: vm, name: test, host: host2, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, lease: 10m }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, lease: 10m }
  guests: [{ match: { vmid: [130] }, otherwise: shutdown }]
  policies: [{ name: day, hosts: [host2], run: [{ from: "07:00", for: 8h }] }]
begins: Mon 08:00
events:
  - { at: "Mon 08:05", stop_guest: 131 }
  - { at: "Mon 08:15", down: host2, yes: true }
  - { at: "Mon 08:25", policy: { guests: [{ match: { vmid: [130] }, restart: true, otherwise: migrate }] } }
  - { at: "Mon 08:26", down: host2, yes: true }
ends: Mon 08:50
expect:
  - { at: "Mon 08:24", running: { 130: host2 } }
  - { at: "Mon 08:49", off: [host2], running: { 130: host1 }, stopped: [131] }
