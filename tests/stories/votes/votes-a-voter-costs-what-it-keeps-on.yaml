# host4 serves the storage of Jellyfin on host2, and is dearer than host2. While host3 has its window, one voter may
# sleep. host2 would keep host4 on by its mount, so the choice is made once, and Jellyfin stops once at most.
home: stock
hosts:
  - { name: host4, mac: "a8:a1:59:00:00:04", memory_gib: 32 }
storages:
  - { name: tank, kind: nfs, shared: true, hosts: [host2, host4], served_by: host4 }
guests:
  - { vmid: 103, kind: ct, name: jellyfin, host: host2, onboot: true, disks: [{ storage: local-lvm }, { storage: tank }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low, watts: 12 }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, watts: 35 }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true }, watts: 90 }
    host4: { tier: medium, mac: "a8:a1:59:00:00:04", wake: { proven: true }, watts: 50, serves: [{ storage: tank, busy_when: guests }] }
  guests:
    - { match: { name: jellyfin }, prefer: [host2], otherwise: shutdown }
  policies:
    - { name: saturday, hosts: [host3], run: [{ from: "Sat 12:00", to: "Sat 22:00" }] }
begins: Sat 07:00
events: []
ends: Sat 23:30
expect:
  - { at_most: { shutdowns: 1 }, of: [103] }
  - { at_most: { shutdowns: 1 }, of: [host4] }
  - { at: "Sat 23:00", off: [host3], running: [103] }
