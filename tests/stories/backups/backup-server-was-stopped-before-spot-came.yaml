# Two hosts are woken for a job that fails every night, because nobody starts its storage VM. That is one warning.
home: reference
hosts: [{ name: host2, state: off }]
storages: [{ name: pbs, kind: pbs, content: backup, shared: true, served_by_guest: 121 }]
guests:
  - { vmid: 121, kind: vm, host: host3, state: stopped, disks: [{ storage: nas }] }
  - { vmid: 201, kind: vm, host: host2, state: stopped, disks: [{ storage: nas }] }
backups: [{ id: nightly, schedule: "02:00", storage: pbs, vmid: "100,201" }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [121] }, otherwise: shutdown, serves: pbs }]
  policies: [{ name: backups, hosts: [host2, host3], for_backups: { storage: pbs } }]
begins: Tue 01:00
ends: Wed 02:30
expect:
  - { from: "Tue 02:00", until: "Tue 02:10", warned: [backup_lost], of: [121] }
  - { not_over: [121], at_most: { notices: 1 } }
