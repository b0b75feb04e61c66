# host2 mounts a share of a NAS VM on host3 by fstab. Both sleep after its window. The mount is remembered through a
# restart of spot, so the NAS runs before host2 boots.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: on, mounts: [{ path: /mnt/films, served_by_guest: 300 }] }, { name: host3, state: on }]
guests:
  - { vmid: 300, kind: vm, name: disks, host: host3, onboot: true, boot_seconds: 90, disks: [{ storage: local-lvm }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 19:30
events: [{ at: "Tue 09:00", service_down: 1m }]
ends: Tue 23:30
expect:
  - { until: "Mon 23:00", running: [300] }
  - { from: "Tue 00:00", until: "Tue 16:40", off: [host2, host3] }
  - { from: "Tue 17:00", until: "Tue 23:00", on: [host2], running: [300] }
