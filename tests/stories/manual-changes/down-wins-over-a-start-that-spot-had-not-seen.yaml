# host3 and its guest are started manually while spot is down. `spot down` comes before spot has noticed the guest.
# It is the later act, so host3 goes off, although the guest is busy.
home: reference
guests: [{ vmid: 130, kind: vm, name: games, host: host3, state: stopped, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, lease: 10m }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, lease: 10m }
  guests: [{ match: { vmid: [130] }, prefer: [host3], otherwise: shutdown }]
begins: Mon 08:00
events:
  - { at: "Mon 08:20", service_down: 10m }
  - { at: "Mon 08:21", press: host3 }
  - { at: "Mon 08:25", start_guest: 130 }
  - { at: "Mon 08:26", load: { guest: 130, cpu: 60% } }
  - { at: "Mon 08:30:58", down: host3, yes: true }
ends: Mon 08:50
expect:
  - { at: "Mon 08:29", running: [130] }
  - { from: "Mon 08:40", off: [host3] }
