# The backup server is a VM that runs only by day, and the job is in the evening. The owner is warned before it fails.
home: stock
storages: [{ name: pbs, kind: pbs, shared: true, content: backup, served_by_guest: 210 }]
backups: [{ id: nightly, schedule: "21:00", storage: pbs, vmid: "100", lasts: 40m }]
guests:
  - { vmid: 210, kind: vm, name: pbs, host: host1, memory_mib: 2048, disks: [{ storage: local-lvm, gib: 16 }], onboot: true }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { name: pbs }, serves: pbs, run: [{ from: "08:00", to: "14:00" }] }
    - { match: { vmid: [103] }, otherwise: shutdown }
  policies:
    - { name: hours3, hosts: [host3], run: [{ from: "17:00", to: "23:00" }] }
begins: Mon 12:00
ends: Mon 15:00
expect:
  - { until: "Mon 15:00", warned: [backup_missed] }
