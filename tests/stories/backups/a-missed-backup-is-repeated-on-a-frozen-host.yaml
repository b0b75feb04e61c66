# host3 is frozen while it is off, and misses its backup. The owner follows the remedy after the server has gone to sleep.
home: reference
hosts: [{ name: host2, state: off }]
machines: [{ name: backup, kind: pbs, state: off, mac: "a8:a1:59:00:00:07" }]
storages: [{ name: pbs, kind: pbs, content: backup, shared: true, served_by: backup }]
backups: [{ id: nightly, schedule: "02:00", storage: pbs, all: 1, lasts: 5m }]
guests: [{ vmid: 160, kind: vm, host: host3, state: stopped }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
    backup: { tier: medium, mac: "a8:a1:59:00:00:07", wake: { proven: true } }
  policies: [{ name: nightly, hosts: [backup, host3], for_backups: { storage: pbs, before: 10m } }]
begins: Tue 01:00
events:
  - { at: "Tue 01:10", freeze: host3 }
  - { at: "Tue 03:00", unfreeze: host3 }
  - { at: "Tue 03:01", up: host3 }
  - { at: "Tue 03:01", up: backup }
ends: Tue 03:15
expect:
  - { at: "Tue 02:55", off: [backup, host3] }
  - { warned: [backup_held_off], of: [host3] }
  - { at: "Tue 02:55", shown: [backup_failed], of: [host3] }
  - { at: "Tue 03:15", on: [backup, host3] }
