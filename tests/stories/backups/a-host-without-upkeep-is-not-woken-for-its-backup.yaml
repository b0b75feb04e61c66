# With `upkeep: false`, host2 sleeps through its backup, and spot says so.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: off }, { name: host3, state: off }]
guests: [{ vmid: 201, kind: ct, name: photos, host: host2, onboot: true, disks: [{ storage: local-lvm }] }]
backups: [{ id: nightly, schedule: "03:00", storage: local, vmid: "201", lasts: 15m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", upkeep: false }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies:
    - { name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }
begins: Mon 16:00
ends: Tue 05:00
expect:
  - { from: "Mon 23:30", off: [host2] }
  - { warned: [backup_missed], of: [host2] }
