# The job lists a deleted guest, and so fails every night. host2 is woken for one retry, and then sleeps.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: off }, { name: host3, state: off }]
guests:
  - { vmid: 201, kind: ct, name: photos, host: host2, onboot: true, disks: [{ storage: local-lvm }] }
  - { vmid: 202, kind: ct, name: old, host: host2, state: stopped, disks: [{ storage: local-lvm }] }
backups: [{ id: nightly, schedule: "03:00", storage: local, vmid: "201,202", lasts: 15m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: mondays, hosts: [host2], run: [{ from: "Mon 17:00", to: "23:00" }] }]
begins: Mon 16:00
events: [{ at: "Mon 18:00", delete_guest: 202 }]
ends: Thu 05:00
expect:
  - { at: "Tue 03:00", on: [host2] }
  - { at: "Wed 03:00", on: [host2] }
  - { from: "Wed 04:30", off: [host2] }
  - { warned: [backup_lost], of: [host2] }
