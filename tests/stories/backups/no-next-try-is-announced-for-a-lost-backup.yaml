# The backup server does not wake, and its job is lost. Nothing needs it afterwards, so no time is named for another try.
home: reference
hosts: [{ name: host2, state: off }]
machines: [{ name: backup, kind: pbs, state: off, mac: "a8:a1:59:00:00:07" }]
storages: [{ name: pbs, kind: pbs, content: backup, shared: true, served_by: backup }]
backups: [{ id: nightly, schedule: "02:00", storage: pbs, all: 1, lasts: 20m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
    backup: { tier: medium, mac: "a8:a1:59:00:00:07", wake: { proven: true } }
  policies: [{ name: nightly, hosts: [backup], for_backups: { storage: pbs, before: 5m } }]
begins: Tue 01:00
events:
  - { at: "Tue 01:05", cut: backup }
ends: Tue 03:00
expect:
  - { from: "Tue 02:00", warned: [backup_failed] }
