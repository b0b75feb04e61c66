# host3 is woken for the media server, and starts the NAS before PVE has reported any storage there.
# The media server waits all the same until the backup storage of the NAS is active.
home: reference
storages:
  - { name: local-lvm, kind: lvmthin, content: "images,rootdir" }
  - { name: vault, shared: true, kind: pbs, content: backup, served_by_guest: 110 }
hosts: [{ name: host2, state: off }, { name: host3, state: on }]
guests:
  - { vmid: 110, kind: vm, name: truenas, host: host3, disks: [{ storage: local-lvm }], boot_seconds: 120 }
  - { vmid: 111, kind: ct, name: jellyfin, host: host3, disks: [{ storage: local-lvm }], needs: [110] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { name: truenas }, otherwise: shutdown, serves: vault }
    - { match: { name: jellyfin }, otherwise: shutdown, needs: [truenas] }
begins: Mon 21:30
events:
  - { at: "Mon 22:00", down: host3, yes: true }
  - { at: "Mon 22:40", up: 111 }
ends: Mon 23:00
expect:
  - { from: "Mon 22:20", until: "Mon 22:43", stopped: [111] }
  - { at: "Mon 22:58", running: [110, 111] }
