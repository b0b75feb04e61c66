# A stopped guest is requested just before the window of its host closes. That host stays on until
# host3 has booted and taken the guest.
home: reference
guests: [{ vmid: 330, kind: vm, name: studio, host: host2, state: stopped, disks: [{ storage: nas }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: 330 }, prefer: [host3, host2], otherwise: shutdown }
    - { match: { any: true }, otherwise: shutdown }
  policies: [{ name: office, hosts: [host2], run: [{ from: "Mon-Fri 08:00", for: 10h }] }]
begins: Mon 13:30
events:
  - { at: "Mon 17:59", up: 330, for: 2h, by: anna }
ends: Mon 18:40
expect:
  - { from: "Mon 18:10", running: { 330: host3 } }
  - { from: "Mon 18:20", off: [host2] }
