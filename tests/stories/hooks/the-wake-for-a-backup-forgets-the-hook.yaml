# A backup server with two hooks: one unlocks its disks, and one enables the storage. `before` is a minute.
home: reference
machines: [{ name: vault, kind: pbs, state: off, mac: "a8:a1:59:00:00:07", boot_seconds: 45 }]
storages: [{ name: pbs, kind: pbs, content: backup, shared: true, served_by: vault, disabled: true }]
backups: [{ id: evening, schedule: "21:00", storage: pbs, vmid: "100,101", lasts: 15m }]
settings:
  hooks:
    unlock: { takes: 2m }
    pbs-on: { takes: 20s, does: { disable_storage: { storage: pbs, disabled: false } } }
    pbs-off: { does: { disable_storage: { storage: pbs, disabled: true } } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
    vault: { tier: medium, mac: "a8:a1:59:00:00:07", wake: { proven: true }, before_off: pbs-off, after_on: [unlock, pbs-on] }
  policies: [{ name: backups, hosts: [vault], for_backups: { storage: pbs, before: 1m } }]
begins: Mon 12:00
ends: Thu 08:00
expect:
  - { from: "Mon 20:00", until: "Mon 23:00", backed_up: [100, 101] }
  - { from: "Tue 20:00", until: "Tue 23:00", backed_up: [100, 101] }
  - { from: "Wed 20:00", until: "Wed 23:00", backed_up: [100, 101] }
