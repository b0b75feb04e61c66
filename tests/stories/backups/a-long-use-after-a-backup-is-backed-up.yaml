# A job begins while host2 is on for its backup, and runs for hours. Its results are backed up in the next night.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: off }, { name: host3, state: off }]
guests:
  - { vmid: 201, kind: ct, name: photos, host: host2, onboot: true, disks: [{ storage: local-lvm }] }
backups: [{ id: nightly, schedule: "03:00", storage: local, vmid: "201", lasts: 15m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: mondays, hosts: [host2], run: [{ from: "Mon 17:00", to: "23:00" }] }]
begins: Mon 16:00
events:
  - { at: "Tue 03:10", load: { guest: 201, cpu: 50% } }
  - { at: "Tue 07:00", load: { guest: 201, cpu: 0% } }
ends: Thu 05:00
expect:
  - { from: "Wed 02:30", until: "Wed 04:30", backed_up: [201] }
  - { from: "Wed 04:30", off: [host2] }
