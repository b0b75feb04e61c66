# The NAS VM is shut down and started again at half past nine to give it more memory. The host sleeps at its usual time,
# and nobody is warned at night.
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
  - { at: "Mon 21:30", stop_guest: 110 }
  - { at: "Mon 21:34", start_guest: 110 }
ends: Tue 18:00
expect:
  - { from: "Mon 21:40", until: "Mon 22:59", running: [110, 111, 112] }
  - { from: "Mon 23:35", until: "Tue 16:45", off: [host2] }
  - { from: "Tue 17:05", running: [110, 111, 112] }
  - { from: "Mon 13:00", at_most: { notices: 0 } }
  - { warned: [goes_off], of: [host2] }
