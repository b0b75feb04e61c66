# The reply to a booking says `spot undo host3 --from 20:00`. That still works after the guest has been
# shut down with host2, which then holds the booking.
home: reference
guests: [{ vmid: 330, kind: vm, name: studio, host: host2, disks: [{ storage: nas }] }]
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
  - { at: "Mon 16:00", up: 330, from: "Mon 20:00", for: 3h, by: anna }
  - { at: "Mon 19:00", undo: host3, from: "Mon 20:00", by: anna }
ends: Mon 20:30
expect:
  - { from: "Mon 18:15", off: [host2, host3] }
