# PVE backs up all guests at 02:00, but only those whose hosts are on. VM 301 is on host3, which has no upkeep and is off.
# PVE skips it without a warning, so spot notifies the owner.
# On Tuesday a policy wakes host3 for the backups, and the backup is complete.
home: reference
storages:
  - { name: local-lvm, kind: lvmthin, content: "images,rootdir" }
  - { name: pbs, kind: nfs, content: backup, shared: true }
guests:
  - { vmid: 301, kind: vm, name: photos, host: host3, state: stopped, disks: [{ storage: local-lvm }] }
backups:
  - { id: nightly, schedule: "02:00", storage: pbs, all: 1, lasts: 10m }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: low }
    host3: { tier: high, upkeep: false, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host3], run: [{ from: "0 8 * * Mon-Fri", for: 4h }] }
begins: Mon 07:30
events:
  - at: "Tue 14:00"
    policy:
      policies:
        - { name: office, hosts: [host3], run: [{ from: "0 8 * * Mon-Fri", for: 4h }] }
        - { name: backups, hosts: [host3], for_backups: { storage: pbs, before: 10m } }
ends: Wed 07:00
expect:
  - { at: "Mon 18:00", off: [host3], told: [host3] }
  - { from: "Tue 01:50", until: "Tue 07:45", off: [host3] }
  - { from: "Wed 02:00", until: "Wed 02:08", on: [host3] }
