# The owner has stopped the NAS VM, and starts it again on the next day. Only then is the door's problem over.
home: reference
hosts:
  - { name: host2, state: on }
  - { name: host3, state: off }
storages:
  - { name: local-lvm, kind: lvmthin, shared: false }
guests:
  - { vmid: 110, kind: vm, name: truenas, host: host2, memory_mib: 2048, disks: [{ storage: local-lvm, gib: 16 }] }
  - { vmid: 111, kind: ct, name: jellyfin, host: host2, memory_mib: 2048, disks: [{ storage: local-lvm, gib: 16 }] }
settings:
  doors:
    app: { guest: 111, idle: 20m, address: 192.168.1.60, ports: [8096] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { name: truenas }, otherwise: shutdown }
    - { match: { name: jellyfin }, otherwise: shutdown, needs: [truenas] }
  policies:
    - { name: daily, hosts: [host2], run: [{ from: "15:00", to: "20:00" }] }
begins: Mon 15:00
events:
  - { at: "Mon 19:55", stop_guest: 110 }
  - { at: "Mon 21:00", door: { name: app, from: 192.168.1.40 } }
  - { at: "Tue 15:10", start_guest: 110 }
ends: Tue 16:30
expect:
  - { at: "Tue 16:00", running: [110, 111] }
  - { warned: [door_unusable] }
