# While the only host sleeps, the owner keeps the backup server off over the nightly job. The warning comes that evening,
# and not when the host wakes for the job.
home: single
machines: [{ name: backup, kind: pbs, state: off, mac: "a8:a1:59:00:00:07" }]
storages: [{ name: pbs, kind: pbs, shared: true, content: backup, served_by: backup }]
backups: [{ id: nightly, schedule: "02:00", storage: pbs, all: 1, lasts: 20m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: medium, mac: "a8:a1:59:00:00:01", wake: { proven: true } }
    backup: { tier: medium, mac: "a8:a1:59:00:00:07", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies:
    - { name: day, hosts: [host1], run: [{ from: "0 8 * * *", for: 10h }] }
    - { name: nightly, hosts: [backup, host1], for_backups: { storage: pbs, before: 10m } }
begins: Mon 07:30
events: [{ at: "Mon 20:00", down: backup, for: 12h, yes: true }]
ends: Mon 21:00
expect:
  - { from: "Mon 20:00", until: "Mon 20:30", warned: [backup_held_off], of: [backup] }
