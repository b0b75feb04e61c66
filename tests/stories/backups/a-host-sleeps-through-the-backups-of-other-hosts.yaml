# host3 has a weekly job, and is not woken for the nightly one that is limited to host1.
home: stock
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: low }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: backups, hosts: [host3], for_backups: { storage: local } }]
guests: [{ vmid: 120, kind: vm, host: host3, state: stopped, disks: [{ storage: local-lvm }] }]
backups:
  - { id: nightly, node: host1, schedule: "02:30", storage: local, all: 1, lasts: 10m }
  - { id: weekly, node: host3, schedule: "sun 04:00", storage: local, all: 1, lasts: 10m }
begins: Mon 02:00
ends: Mon 03:00
expect: [{ from: "Mon 02:00", until: "Mon 03:00", off: [host3] }]
