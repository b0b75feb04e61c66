# host2 has one window of four days, and its VM has a disk on host3. The owner has chosen these hours, so there is no
# warning that host3 misses its sleep.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: on }, { name: host3, state: on }]
storages: [{ name: tank, kind: nfs, shared: true, served_by: host3 }]
guests:
  - { vmid: 201, kind: vm, name: photos, host: host2, onboot: true, disks: [{ storage: tank }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: workdays, hosts: [host2], run: [{ from: "Mon 07:00", to: "Thu 23:00" }] }]
begins: Mon 08:00
ends: Fri 00:30
expect:
  - { until: "Thu 23:00", on: [host2, host3] }
  - { from: "Mon 12:00", at_most: { notices: 0 } }
  - { from: "Fri 00:00", off: [host2, host3] }
