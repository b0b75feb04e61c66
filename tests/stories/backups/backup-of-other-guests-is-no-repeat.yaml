# The job for guest 201 fails. A manual backup of two other guests does not end that problem.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: day, hosts: [host2], run: [{ from: "01:00", to: "12:00" }] }]
guests:
  - { vmid: 201, kind: vm, host: host2, disks: [{ storage: nas }] }
  - { vmid: 202, kind: vm, host: host2, disks: [{ storage: nas }] }
  - { vmid: 203, kind: vm, host: host2, disks: [{ storage: nas }] }
backups: [{ id: nightly, schedule: "03:00", storage: nas, vmid: "201", lasts: 5m }]
begins: Mon 02:30
events:
  - { at: "Mon 02:55", storage: { storage: nas, active: false } }
  - { at: "Mon 03:20", storage: { storage: nas, active: true } }
  - { at: "Mon 04:00", backup: { host: host2, guests: [202, 203], for: 5m } }
ends: Mon 04:30
expect: [{ warned: [backup_lost], not_over: [host2] }]
