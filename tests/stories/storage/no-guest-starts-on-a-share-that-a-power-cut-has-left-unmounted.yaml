# After a power cut, host2 tries its mount before the slower NAS serves it. Its guest waits until somebody has mounted it.
home: stock
hosts:
  - { name: host1, votes: 3, starts_with_power: true }
  - { name: host2, state: on, starts_with_power: true, boot_seconds: 60, mounts: [{ path: /mnt/films, served_by: host3 }] }
  - { name: host3, state: on, starts_with_power: true, boot_seconds: 150 }
guests:
  - { vmid: 310, kind: ct, name: player, host: host2, disks: [{ storage: local-lvm }], config: { mp0: "/mnt/films,mp=/films" } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 19:30
events:
  - { at: "Tue 18:00", cut: host2 }
  - { at: "Tue 18:00", cut: host3 }
  - { at: "Tue 18:00", service_down: 15m }
  - { at: "Tue 18:05", mains_back: host2 }
  - { at: "Tue 18:05", mains_back: host3 }
  - { at: "Tue 19:00", mount_all: host2 }
ends: Tue 19:30
expect:
  - { at: "Tue 17:30", running: [310] }
  - { from: "Tue 18:10", until: "Tue 19:00", stopped: [310] }
  - { at: "Tue 19:10", running: [310] }
