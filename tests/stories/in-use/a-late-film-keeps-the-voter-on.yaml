# A film runs beyond the window of host3, which has the vote.
home: stock
storages:
  - { name: tank, shared: true, kind: nfs, hosts: [host3], served_by_guest: 200 }
settings: { signals: { streams: 0 }, doors: { films: { guest: 201, idle: 20m, address: 192.168.1.30, ports: [8096] } } }
guests:
  - { vmid: 200, kind: vm, name: truenas, host: host3, state: stopped, onboot: true, startup: { order: 1, up: 60 }, memory_mib: 8192, hostpci: ["0000:01:00"] }
  - { vmid: 201, kind: ct, name: jellyfin, host: host3, state: stopped, onboot: true, startup: { order: 2 }, needs: [200] }
  - { vmid: 202, kind: vm, name: paperless, host: host3, state: stopped, onboot: true, startup: { order: 3 }, disks: [{ storage: tank, gib: 20 }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { name: truenas }, otherwise: shutdown, serves: tank }
    - { match: { name: jellyfin }, otherwise: shutdown, needs: [truenas], in_use: { when: "streams > 0" } }
    - { match: { name: paperless }, otherwise: shutdown }
    - { match: { vmid: [103] }, otherwise: shutdown }
  policies:
    - { name: evenings, hosts: [host3], run: [{ from: "17:00", to: "23:00" }] }
begins: Mon 15:00
events: [{ at: "Mon 21:30", signal: { streams: 1 } }]
ends: Mon 23:45
expect:
  - { from: "Mon 17:10", running: { 201: host3 } }
