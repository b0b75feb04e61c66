# Each of two hosts serves the disk of a VM on the other one. Neither waits for ever.
home: reference
hosts: [{ name: host3, state: on }]
storages:
  - { name: two, kind: iscsi, shared: true, served_by: host2 }
  - { name: three, kind: iscsi, shared: true, served_by: host3 }
guests:
  - { vmid: 210, kind: vm, host: host2, disks: [{ storage: three }] }
  - { vmid: 310, kind: vm, host: host3, shutdown_seconds: 120, disks: [{ storage: two }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [host2, host3], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 18:00
ends: Mon 23:30
expect:
  - { at: "Mon 23:25", off: [host2, host3] }
