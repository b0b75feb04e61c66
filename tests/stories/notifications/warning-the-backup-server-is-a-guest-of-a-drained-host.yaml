# A drain stops the VM of the backup server. The owner is warned, ends the drain, and the backup works.
home: stock
storages: [{ name: pbs, kind: pbs, shared: true, content: backup, served_by_guest: 210 }]
backups: [{ id: nightly, schedule: "21:00", storage: pbs, vmid: "100", lasts: 40m }]
guests:
  - { vmid: 210, kind: vm, name: pbs, host: host2, memory_mib: 2048, disks: [{ storage: local-lvm, gib: 16 }], onboot: true }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { name: pbs }, otherwise: shutdown, serves: pbs }
    - { match: { vmid: [103] }, otherwise: shutdown }
  policies:
    - { name: backups, hosts: [host2], for_backups: { storage: pbs, before: 10m } }
begins: Mon 12:00
events:
  - { at: "Mon 20:00", drain: host2, yes: true }
  - { at: "Mon 20:40", undrain: host2 }
ends: Mon 22:00
expect:
  - { until: "Mon 20:40", warned: [backup_held_off], of: [host2] }
  - { from: "Mon 21:00", backed_up: [100] }
