# anna asks for guest 141, whose disk is on tank. host2 is woken, and does not wait for that storage. The NAS VM 140
# that serves it is started first, and runs while guest 141 does.
home: reference
hosts: [{ name: host2, state: on }, { name: host3, state: off }]
storages: [{ name: tank, shared: true, kind: iscsi, served_by_guest: 140 }]
guests:
  - { vmid: 140, kind: vm, name: truenas, host: host2, disks: [{ storage: nas }] }
  - { vmid: 141, kind: vm, name: photos, host: host2, disks: [{ storage: tank }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [140] }, serves: tank, prefer: [host2], otherwise: shutdown }
    - { match: { vmid: [141] }, prefer: [host2], otherwise: shutdown }
begins: Mon 10:00
events:
  - { at: "Mon 15:00", up: 141, for: 2h, by: anna }
ends: Mon 16:00
expect:
  - { at: "Mon 14:50", off: [host2] }
  - { from: "Mon 15:04", running: [140, 141] }
