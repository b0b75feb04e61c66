# The VM with the backup storage takes far longer to start than spot allows for. The owner is warned when the job fails.
home: reference
hosts: [{ name: host2, state: off }, { name: host3, state: on }]
storages: [{ name: pbs, kind: pbs, content: backup, shared: true, served_by_guest: 121 }, { name: local-lvm, kind: lvmthin }]
guests:
  - { vmid: 121, kind: vm, name: filer, host: host3, boot_seconds: 1500, disks: [{ storage: local-lvm }] }
  - { vmid: 122, kind: vm, name: cloud, host: host2, state: stopped, disks: [{ storage: local-lvm }] }
backups: [{ id: night, schedule: "3:00", storage: pbs, vmid: "100,122", lasts: 30m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [121] }, prefer: [host3], otherwise: shutdown, serves: pbs }]
  policies: [{ name: backups, hosts: [host2, host3], for_backups: { storage: pbs } }]
begins: Mon 20:00
ends: Tue 04:00
expect:
  - { from: "Tue 03:00", until: "Tue 03:45", warned: [backup_lost], of: [121] }
  - { not_over: [121] }
