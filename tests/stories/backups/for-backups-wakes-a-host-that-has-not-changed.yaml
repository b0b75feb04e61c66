# host2 is used only on Monday. `for_backups` wakes it for every run all the same.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: off }, { name: host3, state: off }]
guests: [{ vmid: 201, kind: ct, name: photos, host: host2, onboot: true, disks: [{ storage: local-lvm }] }]
backups: [{ id: nightly, schedule: "03:00", storage: local, vmid: "201", lasts: 15m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies:
    - { name: evenings, hosts: [host2], run: [{ from: "Mon 17:00", to: "23:00" }] }
    - { name: backups, hosts: [host2], for_backups: { storage: local } }
begins: Mon 16:00
ends: Wed 05:00
expect:
  - { from: "Tue 02:30", until: "Tue 04:30", backed_up: [201] }
  - { from: "Wed 02:30", backed_up: [201] }
