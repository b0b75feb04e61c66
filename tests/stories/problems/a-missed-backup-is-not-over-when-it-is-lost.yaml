# For some hours host3 has the vote, and host2 sleeps through the backup. The next run will find it on again.
home: stock
storages: [{ name: pbs, kind: pbs, shared: true, content: backup }]
backups: [{ id: nightly, schedule: "12:00", storage: pbs, vmid: "103", lasts: 10m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, upkeep: false, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [103] }, otherwise: shutdown }]
begins: Mon 05:00
events:
  - { at: "Mon 10:00", up: host3, for: 4h }
ends: Mon 13:00
expect:
  - { warned: [backup_missed, backup_lost], of: [host2] }
  - { not_over: [host2] }
