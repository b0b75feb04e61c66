# The window opens while the backup runs, so the VM is not hibernated after it.
home: reference
guests:
  - { vmid: 130, kind: vm, name: office, host: host2, disks: [{ storage: nas }] }
backups:
  - { id: nightly, schedule: "07:45", storage: nas, vmid: "130", lasts: 30m }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [130] }, prefer: [host2], otherwise: { hibernate: { else: shutdown } } }
  policies:
    - { name: backups, hosts: [host2], for_backups: { storage: nas, before: 5m } }
    - { name: office, hosts: [host2], run: [{ from: "Mon-Fri 08:00", for: 10h }] }
begins: Mon 12:00
ends: Tue 09:00
expect:
  - { from: "Tue 07:45", running: { 130: host2 } }
  - { from: "Tue 07:45", until: "Tue 09:00", backed_up: [130] }
