# host2 is woken for the backup at 02:00, and its VM stays stopped. The backup takes until 10:00.
# The status says why the VM has not started at 08:00, and half an hour later the owner is warned.
home: reference
guests: [{ vmid: 201, kind: vm, name: films, host: host2, disks: [{ storage: nas }] }]
backups: [{ id: nightly, schedule: "02:00", storage: nas, vmid: "201", lasts: 8h }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [201] }, otherwise: shutdown }]
  policies:
    - { name: days, hosts: [host2], run: [{ from: "08:00", to: "22:00" }] }
    - { name: backups, hosts: [host2], for_backups: { storage: nas, before: 5m } }
begins: Mon 12:00
events: []
ends: Tue 10:30
expect:
  - { at: "Tue 08:20", shown: [guest_locked], of: [201] }
  - { at: "Tue 08:45", warned: [guest_waits], of: [201] }
  - { at: "Tue 10:15", running: { 201: host2 }, backed_up: [201] }
