# Somebody logs in to a standalone host just before its window ends. Its guests run until they log out.
home: single
guests: [{ vmid: 201, kind: ct, name: jellyfin, host: host1, onboot: true, disks: [{ storage: local-lvm }] }]
policy:
  timezone: Europe/Berlin
  hosts: { host1: { tier: high, mac: "a8:a1:59:00:00:01" } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: day, hosts: [host1], run: [{ from: "07:00", to: "18:00" }] }]
begins: Mon 12:00
events:
  - { at: "Mon 17:59", login: host1 }
  - { at: "Mon 19:00", logout: host1 }
ends: Mon 20:00
expect:
  - { until: "Mon 19:00", running: [201] }
  - { from: "Mon 19:20", off: [host1] }
