# host2 is on for the weekly backup of the Windows VM when Moonlight sends its packet for that VM. The VM starts when
# the backup has ended, and host2 stays on for it.
home: pair
storages:
  - { name: local-lvm, kind: lvmthin }
  - { name: synology, kind: nfs, shared: true, content: backup }
guests:
  - { vmid: 130, kind: vm, name: windows, host: host2, state: stopped, onboot: false, memory_mib: 16384, cores: 8, tags: [games], hostpci: ["0000:01:00"], disks: [{ storage: local-lvm }] }
backups:
  - { id: weekly, schedule: "sun 21:00", storage: synology, vmid: "130", lasts: 18m }
policy:
  timezone: Europe/Berlin
  quorum: { qnetd: outside }
  hosts:
    host1: { tier: low, watts: 12 }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, watts: 60 }
  guests:
    - { match: { tag: games }, prefer: [host2], otherwise: shutdown, knock: true, idle: 10m }
  policies:
    - { name: backups, hosts: [host2], for_backups: { storage: synology, before: 5m } }
begins: Sun 14:00
events:
  - { at: "Sun 21:10", knock: 130 }
ends: Sun 22:30
expect:
  - { backed_up: [130] }
  - { from: "Sun 21:25", until: "Sun 22:30", running: [130] }
