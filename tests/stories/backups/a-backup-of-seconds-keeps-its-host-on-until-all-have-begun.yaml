# The safety check allows no power-off in the first three minutes of a run, so none is planned then.
# This is a race.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: off }, { name: host3, state: off }]
guests:
  - { vmid: 130, kind: ct, name: notes, host: host2, disks: [{ storage: local-lvm }] }
backups:
  - { id: nightly, schedule: "02:00", storage: local, vmid: "130", lasts: 5s }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", min_on: 1m }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { any: true }, otherwise: shutdown, in_use: ignore }]
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "22:00", to: "23:00" }] }]
begins: Mon 21:30
ends: Tue 03:00
expect:
  - { from: "Tue 02:00", backed_up: [130] }
  - { from: "Tue 02:10", off: [host2] }
