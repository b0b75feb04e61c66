# A large guest was started on host2 in the night, and leaves no memory for the hibernated VM.
home: reference
guests:
  - { vmid: 130, kind: vm, name: office, host: host2, memory_mib: 16384, disks: [{ storage: nas }] }
  - { vmid: 131, kind: vm, name: game, host: host2, memory_mib: 24576, state: stopped, disks: [{ storage: nas }] }
backups:
  - { id: nightly, schedule: "02:00", storage: nas, vmid: "130", lasts: 20m }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [130] }, prefer: [host2], otherwise: { hibernate: { else: shutdown } } }
    - { match: { vmid: [131] }, prefer: [host2], otherwise: shutdown }
  policies:
    - { name: backups, hosts: [host2], for_backups: { storage: nas, before: 5m } }
    - { name: office, hosts: [host2], run: [{ from: "Mon-Fri 08:00", for: 10h }] }
begins: Mon 12:00
events:
  - { at: "Mon 23:00", up: 131, for: 12h }
ends: Tue 03:00
expect:
  - { from: "Mon 19:00", saved: [130] }
  - { from: "Tue 01:45", until: "Tue 02:30", warned: [backup_hibernated], of: [130] }
