# The nightly job is limited to host1, but its storage is shared, and the policy does not say what serves it. That is
# host3, which is woken for the job.
home: stock
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: low }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: backups, hosts: [host3], for_backups: { storage: vault, before: 5m } }]
guests: [{ vmid: 120, kind: vm, host: host3, state: stopped, disks: [{ storage: local-lvm }] }]
storages: [{ name: vault, kind: pbs, content: backup, shared: true, served_by: host3 }]
backups:
  - { id: nightly, node: host1, schedule: "02:30", storage: vault, all: 1, lasts: 10m }
  - { id: weekly, node: host3, schedule: "sun 04:00", storage: vault, all: 1, lasts: 10m }
begins: Mon 02:00
ends: Mon 03:00
expect: [{ at: "Mon 02:35", on: [host3] }, { backed_up: [100] }]
