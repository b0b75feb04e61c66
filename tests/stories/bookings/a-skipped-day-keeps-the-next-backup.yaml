# Tuesday is skipped. The backup of Wednesday at 00:00 still runs.
home: stock
guests: [{ vmid: 120, kind: vm, host: host3, state: stopped, disks: [{ storage: local-lvm }] }]
backups: [{ id: n, schedule: "00:00", storage: local, all: 1, lasts: 7m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: low }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies:
    - { name: h, hosts: [host3], run: [{ from: "17:00", to: "23:00" }] }
    - { name: b, hosts: [host3], for_backups: { storage: local } }
begins: Mon 19:00
events: [{ at: "Mon 20:00", down: host3, from: "Tue 00:00", for: 1d }]
ends: Wed 02:00
expect:
  - { from: "Tue 23:50", until: "Wed 02:00", backed_up: [120] }
  - { until: "Mon 21:00", warned: [backup_held_off], of: [host3] }
