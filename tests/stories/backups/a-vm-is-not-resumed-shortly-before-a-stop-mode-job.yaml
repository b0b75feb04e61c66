# The first job might still run when the second is due, which would then shut the resumed VM down.
home: reference
guests:
  - { vmid: 130, kind: vm, name: office, host: host2, disks: [{ storage: nas }] }
backups:
  - { id: nightly, schedule: "02:00", storage: nas, vmid: "130", lasts: 20m }
  - { id: second, schedule: "02:15", storage: nas, vmid: "130", mode: stop, lasts: 20m }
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
ends: Tue 04:00
expect:
  - { from: "Mon 19:00", saved: [130] }
  - { from: "Mon 18:00", until: "Mon 18:30", warned: [backup_hibernated], of: [130] }
