# host3, which the VM prefers, comes on during the backup. The VM stays on host2, and is hibernated there again.
home: reference
guests:
  - { vmid: 130, kind: vm, name: office, host: host2, disks: [{ storage: nas }] }
backups:
  - { id: nightly, schedule: "02:00", storage: nas, vmid: "130", lasts: 20m }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [130] }, prefer: [host3, host2], otherwise: { hibernate: { else: shutdown } } }
  policies:
    - { name: backups, hosts: [host2], for_backups: { storage: nas, before: 5m } }
    - { name: office, hosts: [host2], run: [{ from: "Mon-Fri 08:00", for: 10h }] }
begins: Mon 12:00
events:
  - { at: "Tue 02:05", up: host3, for: 3h }
ends: Tue 03:30
expect:
  - { from: "Tue 02:00", until: "Tue 03:00", backed_up: [130] }
  - { from: "Mon 19:00", at_most: { moves: 0 }, of: [130] }
  - { at: "Tue 03:15", off: [host2], saved: [130] }
