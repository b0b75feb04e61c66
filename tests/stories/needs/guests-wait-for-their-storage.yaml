# host2 wakes on Tuesday, and the NAS is off until a quarter to nine. It has the disk of the wiki VM.
# Every start would fail. So the wiki waits for the storage, and the owner is notified.
# The build VM beside it has its disk on host2 itself, and starts at once.
home: reference
storages:
  - { name: local-lvm, kind: lvmthin }
guests:
  - { vmid: 201, kind: vm, name: wiki, host: host2, tags: [office], disks: [{ storage: nas }] }
  - { vmid: 202, kind: vm, name: build, host: host2, tags: [office], disks: [{ storage: local-lvm }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { tag: office }, prefer: [host2], otherwise: shutdown }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: office, hosts: [host2], run: [{ from: "0 8 * * Mon-Fri", for: 10h }] }
begins: Mon 07:30
events:
  - { at: "Tue 07:30", storage: { storage: nas, active: false } }
  - { at: "Tue 08:45", storage: { storage: nas, active: true } }
ends: Tue 10:30
expect:
  - { at: "Mon 18:45", off: [host2] }
  - { at: "Tue 08:20", running: [202], stopped: [201] }
  - { at: "Tue 08:40", told: [201] }
  - { from: "Tue 09:15", running: [201, 202] }
