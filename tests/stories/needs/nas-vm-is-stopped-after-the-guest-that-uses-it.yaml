# When host2 goes to sleep, guest 141 writes to its storage tank for minutes. The NAS VM 140 that serves it is shut
# down after that.
home: reference
hosts: [{ name: host2, state: on }, { name: host3, state: off }]
storages: [{ name: tank, shared: true, kind: iscsi, served_by_guest: 140 }]
guests:
  - { vmid: 140, kind: vm, name: truenas, host: host2, disks: [{ storage: nas }] }
  - { vmid: 141, kind: vm, name: database, host: host2, shutdown_seconds: 150, disks: [{ storage: tank }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [140] }, serves: tank, prefer: [host2], otherwise: shutdown }
    - { match: { vmid: [141] }, prefer: [host2], otherwise: shutdown }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "07:00", to: "22:00" }] }
begins: Mon 17:00
ends: Mon 22:30
expect:
  - { until: "Mon 22:02", running: [140] }
  - { at: "Mon 22:20", off: [host2] }
