# PVE needs ten minutes to start the guests of host2, and runs no backup before that. spot still knows this after a
# break in the network and its own restart.
home: stock
hosts:
  - { name: host1, votes: 3 }
  - { name: host2, state: off }
guests:
  - { vmid: 130, kind: vm, name: jellyfin, host: host2, disks: [{ storage: local-lvm, gib: 8 }], onboot: true, startup: { order: 1, up: 600 } }
  - { vmid: 103, onboot: true }
backups:
  - { id: nightly, schedule: "02:00", storage: local, vmid: "130", lasts: 20m }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { any: true }, otherwise: shutdown, in_use: wait }
  policies:
    - { name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }
    - { name: backups, hosts: [host2], for_backups: { storage: local } }
begins: Mon 16:30
events:
  - { at: "Mon 20:00", partition: [[host1], [host2], [host3]] }
  - { at: "Mon 20:01", heal: true }
  - { at: "Tue 00:30", service_down: 1m }
ends: Tue 02:40
expect:
  - { backed_up: [130] }
