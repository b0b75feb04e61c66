# Guest 141 runs on host1 with its disk on tank, which the NAS VM 140 on host2 serves. The NAS VM and its host stay on
# after their window, until guest 141 has stopped.
home: reference
hosts: [{ name: host2, state: on }, { name: host3, state: off }]
storages: [{ name: tank, shared: true, kind: iscsi, served_by_guest: 140 }]
guests:
  - { vmid: 140, kind: vm, name: truenas, host: host2, disks: [{ storage: nas }] }
  - { vmid: 141, kind: vm, name: photos, host: host1, disks: [{ storage: tank }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [140] }, serves: tank, prefer: [host2], otherwise: shutdown }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "07:00", to: "22:00" }] }
begins: Mon 17:00
events:
  - { at: "Mon 23:00", stop_guest: 141 }
ends: Mon 23:55
expect:
  - { until: "Mon 22:59", running: [140, 141], on: [host2] }
  - { at: "Mon 23:50", off: [host2] }
