# The window of the NAS VM 140 closes at 22:00, while guest 141 runs with its disk on tank. The NAS VM runs until that
# guest has stopped, and is shut down then.
home: reference
hosts: [{ name: host2, state: on }]
storages: [{ name: tank, shared: true, kind: iscsi, served_by_guest: 140 }]
guests:
  - { vmid: 140, kind: vm, name: truenas, host: host1, disks: [{ storage: nas }] }
  - { vmid: 141, kind: vm, name: photos, host: host1, disks: [{ storage: tank }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [140] }, serves: tank, run: [{ from: "07:00", to: "22:00" }] }
    - { match: { vmid: [141] }, pinned: true }
begins: Mon 21:00
events:
  - { at: "Mon 23:00", stop_guest: 141 }
ends: Mon 23:50
expect:
  - { until: "Mon 22:59", running: [140, 141] }
  - { at: "Mon 23:40", stopped: [140] }
  - { at_most: { notices: 3 } }
