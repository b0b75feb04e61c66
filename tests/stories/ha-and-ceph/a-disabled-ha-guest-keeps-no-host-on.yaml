# The HA guest 201 is disabled and has a local disk. PVE fences no host for it, so host2 sleeps with it.
home: reference
hosts: [{ name: host2, state: on }, { name: host3, state: off }]
storages: [{ name: local-zfs, kind: zfspool }]
guests:
  - vmid: 201
    kind: vm
    name: lab
    host: host2
    disks: [{ storage: local-zfs }]
    ha: disabled
    state: stopped
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, enforce: true }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [201] }, prefer: [host2, host1] }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "08:00", for: 10h }] }
begins: Mon 17:00
ends: Mon 18:35
expect:
  - { at: "Mon 18:30", off: [host2] }
  - { at_most: { moves: 0 } }
