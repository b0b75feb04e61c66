# anna requests a guest on host3, and then migrates it to host2. The request follows, so host3 sleeps.
# She can still end it with `spot undo host3`.
home: reference
guests: [{ vmid: 330, kind: vm, name: studio, host: host3, state: stopped, disks: [{ storage: nas }] }]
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
  - { at: "Mon 16:00", up: 330, for: 6h, by: anna }
  - { at: "Mon 16:30", migrate: { guest: 330, to: host2 } }
  - { at: "Mon 19:00", undo: host3, by: anna }
ends: Mon 19:30
expect:
  - { from: "Mon 17:15", until: "Mon 18:59", running: { 330: host2 }, off: [host3] }
  - { from: "Mon 19:15", off: [host2, host3] }
