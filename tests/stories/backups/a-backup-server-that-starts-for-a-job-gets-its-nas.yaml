# host2 is on for its scrub when the job runs, and the backup server there has a disk on a NAS that sleeps.
home: pair
hosts: [{ name: host2, pools: [{ name: tank, scrubbed_days_ago: 22 }] }]
machines: [{ name: filer, kind: pbs, mac: "a8:a1:59:00:00:08", boot_seconds: 60 }]
storages:
  - { name: tank, kind: nfs, shared: true, hosts: [host2], served_by: filer }
  - { name: local-lvm, kind: lvmthin }
  - { name: pbs, kind: pbs, content: backup, shared: true, served_by_guest: 121 }
guests:
  - { vmid: 113, kind: ct, name: photos, host: host2, disks: [{ storage: local-lvm }] }
  - { vmid: 121, kind: vm, name: pbs, host: host2, disks: [{ storage: local-lvm }, { storage: tank }] }
backups:
  - { id: nightly, schedule: "1:30", storage: pbs, vmid: "113", lasts: 10m }
policy:
  timezone: Europe/Berlin
  quorum: { qnetd: outside, spare: 0 }
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    filer: { tier: medium, mac: "a8:a1:59:00:00:08", wake: { proven: true } }
  guests:
    - { match: { name: photos }, otherwise: shutdown }
    - { match: { name: pbs }, otherwise: shutdown, serves: pbs }
begins: Fri 18:00
ends: Sun 05:00
expect:
  # The backup server stays off during the scrub, so nothing needs its NAS yet.
  - { from: "Sun 00:00", until: "Sun 01:05", off: [filer] }
  - { at: "Sun 01:25", on: [host2] }
  - { at: "Sun 01:29", running: { 121: host2 } }
  - { from: "Sun 00:00", until: "Sun 05:00", at_most: { notices: 0 } }
