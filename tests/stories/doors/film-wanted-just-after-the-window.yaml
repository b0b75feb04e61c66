# Somebody opens the app in the minute in which the server is shut down, and tries again every few minutes. The film
# starts within a quarter of an hour.
# This is a race.
home: reference
hosts:
  - { name: host3, state: on }
storages:
  - { name: local-lvm, kind: lvmthin, shared: false }
guests:
  - { vmid: 110, kind: vm, name: truenas, host: host2, memory_mib: 2048, disks: [{ storage: local-lvm, gib: 16 }], cores: 2, startup: { order: 1, up: 60 } }
  - { vmid: 111, kind: ct, name: jellyfin, host: host2, memory_mib: 2048, disks: [{ storage: local-lvm, gib: 16 }], needs: [110], startup: { order: 2 } }
  - { vmid: 112, kind: ct, name: photos, host: host2, memory_mib: 2048, disks: [{ storage: local-lvm, gib: 16 }], needs: [110], startup: { order: 3 } }
  - { vmid: 120, kind: ct, name: minecraft, host: host3, memory_mib: 2048, disks: [{ storage: local-lvm, gib: 16 }] }
settings:
  doors:
    films: { guest: 111, idle: 20m, address: 192.168.1.60, ports: [8096] }
    craft: { guest: 120, idle: 20m, address: 192.168.1.70, ports: [25565] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { name: truenas }, otherwise: shutdown }
    - { match: { name: jellyfin }, otherwise: shutdown, needs: [truenas], in_use: wait }
    - { match: { name: photos }, otherwise: shutdown, needs: [truenas] }
    - { match: { name: minecraft }, otherwise: shutdown, in_use: wait }
  policies:
    - { name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }
begins: Mon 08:00
events:
  - { at: "Mon 23:01", door: { name: films, from: 192.168.1.40 } }
  - { at: "Mon 23:03", door: { name: films, from: 192.168.1.40 } }
  - { at: "Mon 23:06", door: { name: films, from: 192.168.1.40 } }
  - { at: "Mon 23:10", door: { name: films, from: 192.168.1.40 } }
  - { at: "Mon 23:15", door: { name: films, from: 192.168.1.40 } }
ends: Tue 08:00
expect:
  - { at: "Mon 23:20", running: [110, 111] }
  - { from: "Tue 00:30", off: [host2] }
  - { from: "Mon 13:00", at_most: { notices: 0 } }
