# The backup server is woken by request long after the only host went off, and goes off again although nothing of PVE can be read.
home: single
hosts: [{ name: host1, state: on }]
machines: [{ kind: pbs, mac: "a8:a1:59:00:00:07", name: vault }]
storages:
  - { kind: lvmthin, name: local-lvm }
  - { content: backup, kind: pbs, name: pbs, served_by: vault, shared: true }
backups: [{ id: nightly, lasts: 22m, schedule: "17:30", storage: pbs, all: 1 }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { mac: "a8:a1:59:00:00:01", tier: medium }
    vault: { mac: "a8:a1:59:00:00:07", tier: medium }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies:
    - { for_backups: { storage: pbs }, hosts: [host1, vault], name: backups }
    - { hosts: [host1], name: evenings, run: [{ from: "16:00", to: "21:00" }] }
begins: Mon 16:00
events: [{ at: "Mon 23:00", up: vault, for: 30m }]
ends: Tue 00:30
expect:
  - { at: "Mon 22:55", off: [host1, vault] }
  - { at: "Mon 23:10", on: [vault] }
  - { from: "Mon 23:50", off: [host1, vault] }
