# During its wake for a backup the host uploads for two hours. Its guests have not changed, so it skips the next run.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: off }, { name: host3, state: off }]
guests: [{ vmid: 300, kind: vm, name: files, host: host3, onboot: true, disks: [{ storage: local-lvm }] }]
backups: [{ id: nightly, schedule: "03:00", storage: local, vmid: "300", lasts: 20m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { any: true }, otherwise: shutdown }]
begins: Mon 19:00
events:
  - { at: "Mon 20:00", up: host3, for: 15m }
  - { at: "Tue 02:00", load: { host: host3, network: 5 MB/s } }
  - { at: "Tue 05:30", load: { host: host3, network: 20 kB/s } }
ends: Wed 05:00
expect:
  - { from: "Tue 02:30", until: "Tue 04:00", backed_up: [300] }
  - { from: "Tue 03:00", until: "Tue 05:30", on: [host3] }
  - { from: "Tue 06:00", off: [host3] }
