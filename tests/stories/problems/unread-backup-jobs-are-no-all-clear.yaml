# A host will be off during its backup, and the owner is warned. Later PVE's backup jobs cannot be read. That does not
# show that the backup will work, so the warning is not declared over.
home: reference
hosts: [{ name: host2, state: off }]
guests: [{ vmid: 130, kind: vm, name: office, host: host2, disks: [{ storage: nas }] }]
backups: [{ id: nightly, schedule: "02:00", storage: nas, vmid: "130" }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, upkeep: false, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
begins: Mon 12:00
events:
  - { at: "Mon 14:00", answers: { path: /cluster/backup, times: 1000, how: { status: 596 } } }
ends: Mon 20:30
expect:
  - { from: "Mon 12:00", until: "Mon 14:00", warned: [backup_missed], of: [host2] }
  - { not_over: [host2] }
