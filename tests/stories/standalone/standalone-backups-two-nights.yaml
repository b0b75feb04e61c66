# The only host is woken for its own backup job, and so is the backup server, also after a restart of
# spot. Both go off again afterwards, and come back the next night.
home: single
machines:
  - { name: backup, kind: pbs, state: off, mac: "a8:a1:59:00:00:07" }
storages:
  - { name: pbs, kind: pbs, content: backup, served_by: backup }
backups:
  - { id: nightly, schedule: "02:30", storage: pbs, all: 1, lasts: 20m }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: medium, mac: "a8:a1:59:00:00:01", wake: { proven: true }, enforce: true }
    backup: { tier: medium, mac: "a8:a1:59:00:00:07", wake: { proven: true } }
  guests:
    - { match: { any: true }, otherwise: shutdown }
  policies:
    - { name: evening, hosts: [host1], run: [{ from: "0 18 * * Mon", to: "0 22 * * Mon" }] }
    - { name: backups, hosts: [host1, backup], for_backups: { storage: pbs, before: 3m } }
begins: Mon 21:30
events:
  - { at: "Tue 00:30", service_down: 5m }
ends: Wed 03:00
expect:
  - { from: "Mon 22:15", until: "Tue 02:00", off: [host1, backup] }
  - { from: "Tue 02:30", until: "Tue 02:50", on: [host1, backup] }
  - { from: "Tue 02:30", until: "Tue 03:00", backed_up: [100, 101] }
  - { from: "Wed 02:30", backed_up: [100, 101] }
  - { from: "Tue 03:15", until: "Wed 02:00", off: [host1, backup] }
  - { from: "Wed 02:30", until: "Wed 02:50", on: [host1, backup] }
  - { from: "Mon 22:00", at_most: { notices: 0 } }
