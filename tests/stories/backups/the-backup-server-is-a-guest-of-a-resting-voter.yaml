# The backup server is a VM on host2, which sleeps while host3 has the vote. host2 is woken for the job.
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
    - { name: hours3, hosts: [host3], run: [{ from: "17:00", to: "23:00" }] }
begins: Mon 12:00
ends: Mon 22:50
expect:
  - { at: "Mon 19:00", off: [host2] }
  - { from: "Mon 21:00", backed_up: [100] }
