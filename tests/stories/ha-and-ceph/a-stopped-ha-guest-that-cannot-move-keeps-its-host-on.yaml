# The stopped HA guest 201 has a local disk. PVE would fence host2 if it slept with that guest, so it stays on.
# The owner is told, takes the guest out of the HA manager's hands, and host2 sleeps.
home: reference
hosts: [{ name: host2, state: on }, { name: host3, state: off }]
storages: [{ name: local-zfs, kind: zfspool }]
guests:
  - vmid: 201
    kind: vm
    name: lab
    host: host2
    disks: [{ storage: local-zfs }]
    ha: started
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
events:
  - { at: "Mon 17:30", stop_guest: 201 }
  - { at: "Mon 19:00", ha_state: { guest: 201, state: ignored } }
ends: Mon 20:00
expect:
  - { until: "Mon 19:00", on: [host2], at_most: { moves: 0 } }
  - { at: "Mon 18:45", told: [201] }
  - { at: "Mon 19:55", off: [host2] }
