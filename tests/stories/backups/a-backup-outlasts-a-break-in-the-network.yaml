# host2 is cut off from the cluster for a quarter of an hour during its backup, which succeeds anyway.
# The break is reported, but no lost backup.
home: reference
hosts: [{ name: host2, state: off }]
storages: [{ name: local, content: backup }]
guests: [{ vmid: 201, kind: vm, host: host2, state: stopped, disks: [{ storage: nas }] }]
backups: [{ id: nightly, schedule: "03:00", storage: local, vmid: "201", lasts: 50m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: backups, hosts: [host2], for_backups: { storage: local } }]
begins: Mon 02:30
events:
  - { at: "Mon 03:10", partition: [[host1, host3], [host2]] }
  - { at: "Mon 03:25", heal: true }
ends: Mon 04:30
expect:
  - { from: "Mon 03:10", until: "Mon 03:25", warned_of: [host2] }
  - { from: "Mon 03:30", until: "Mon 04:30", at_most: { notices: 0 } }
  - { from: "Mon 03:00", until: "Mon 04:00", backed_up: [201] }
