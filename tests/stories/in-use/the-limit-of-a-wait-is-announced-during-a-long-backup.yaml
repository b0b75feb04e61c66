# The six hours of a busy guest end while a backup runs. The owner is warned half an hour before, as without the
# backup, and host2 sleeps when the backup is over.
home: stock
hosts:
  - { name: host1, votes: 3 }
  - { name: host2, state: off }
guests:
  - { vmid: 130, kind: vm, name: jellyfin, host: host2, disks: [{ storage: local-lvm, gib: 8 }], onboot: true }
backups:
  - { id: nightly, schedule: "02:00", storage: local, vmid: "103", lasts: 4h }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { any: true }, otherwise: shutdown, in_use: { at_most: 6h } }
  policies:
    - { name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }
    - { name: backups, hosts: [host2], for_backups: { storage: local } }
begins: Mon 16:30
events:
  - { at: "Mon 22:00", load: { guest: 130, cpu: 25%, network: 2 MB/s } }
ends: Tue 06:30
expect:
  - { from: "Tue 04:25", until: "Tue 04:45", warned: [goes_off], of: [130] }
  - { from: "Mon 22:00", until: "Tue 06:00", running: { 130: host2 } }
  - { at: "Tue 06:20", off: [host2], backed_up: [103] }
