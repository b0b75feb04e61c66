# The owner shuts host2 down, perhaps to work inside it. It is not woken for its backup, and spot says so.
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
    - { name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }
begins: Mon 16:00
events: [{ at: "Mon 20:00", press: host2 }]
ends: Tue 05:00
expect:
  - { from: "Mon 20:10", off: [host2] }
  - { warned: [backup_held_off, backup_failed], of: [host2] }
