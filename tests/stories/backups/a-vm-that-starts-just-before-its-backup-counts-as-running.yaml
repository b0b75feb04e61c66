# host2 boots for its window. PVE starts the NAS VM, and seconds later repeats its missed backup.
# The VM runs during those two hours, so the guest that needs it does not wait for the backup.
home: reference
guests:
  - { vmid: 201, kind: vm, name: files, host: host2, onboot: true, disks: [{ storage: nas }] }
  - { vmid: 202, kind: vm, name: films, host: host2, needs: [201], disks: [{ storage: nas }] }
backups: [{ id: nightly, schedule: "02:00", storage: nas, vmid: "201", lasts: 2h, repeat-missed: 1 }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [201] }, otherwise: shutdown }
    - { match: { vmid: [202] }, otherwise: shutdown, needs: [201] }
  policies:
    - { name: days, hosts: [host2], run: [{ from: "08:00", to: "22:00" }] }
begins: Mon 12:00
events: []
ends: Tue 11:00
expect:
  - { from: "Tue 07:00", until: "Tue 10:50", at_most: { notices: 0 } }
  - { from: "Tue 08:10", until: "Tue 10:50", running: { 201: host2, 202: host2 } }
  - { at: "Tue 10:50", backed_up: [201] }
