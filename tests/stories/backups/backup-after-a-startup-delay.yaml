# PVE starts its scheduler only after the "Start at boot" guests and their delays. host2 is woken early enough for that.
home: reference
guests:
  - { vmid: 201, kind: vm, host: host2, onboot: true, startup: { order: 1 }, disks: [{ storage: nas }] }
  - { vmid: 202, kind: vm, host: host2, onboot: true, startup: { order: 2, up: 60 }, disks: [{ storage: nas }] }
backups: [{ id: nightly, schedule: "02:00", storage: nas, vmid: "201,202", lasts: 10m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [201, 202] }, pinned: true, otherwise: shutdown }]
  policies:
    - { name: day, hosts: [host2], run: [{ from: "08:00", for: 10h }] }
    - { name: backups, hosts: [host2], for_backups: { storage: nas } }
begins: Mon 17:00
ends: Thu 04:00
expect:
  - { from: "Tue 01:00", until: "Tue 04:00", backed_up: [201] }
  - { from: "Wed 01:00", until: "Wed 04:00", backed_up: [201] }
  - { from: "Thu 01:00", until: "Thu 04:00", backed_up: [201] }
