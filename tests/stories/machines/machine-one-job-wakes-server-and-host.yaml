# The weekly job covers a guest of a sleeping host. Both are on for it, and neither in the night without a job.
home: reference
hosts: [{ name: host2, state: off }]
machines:
  - { name: backup, kind: pbs, state: off, mac: "a8:a1:59:00:00:07", boot_seconds: 40 }
storages: [{ name: pbs, kind: pbs, content: backup, shared: true, served_by: backup }]
backups: [{ id: weekly, schedule: "wed 02:00", storage: pbs, vmid: "130", lasts: 30m }]
guests:
  - { vmid: 130, kind: vm, name: office, host: host2, state: stopped, disks: [{ storage: nas }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
    backup: { tier: medium, mac: "a8:a1:59:00:00:07" }
  policies:
    - { name: weekly, hosts: [backup, host2], for_backups: { storage: pbs, before: 10m } }
begins: Mon 23:00
events: []
ends: Wed 04:00
expect:
  - { from: "Mon 23:00", until: "Wed 01:30", off: [backup, host2] }
  - { from: "Wed 01:55", until: "Wed 02:30", on: [backup, host2] }
  - { at: "Wed 02:45", off: [backup, host2] }
