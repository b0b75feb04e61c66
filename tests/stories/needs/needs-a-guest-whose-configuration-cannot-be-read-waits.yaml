# Guest 141 has its disk on the NAS VM, which is off. When its window opens, PVE does not answer for its configuration.
# It is not started blindly: the NAS VM starts first, as soon as the configuration can be read.
home: reference
storages: [{ name: tank, shared: true, kind: iscsi, served_by_guest: 140 }]
guests:
  - { vmid: 140, kind: vm, name: truenas, host: host1, state: stopped, disks: [{ storage: nas }] }
  - { vmid: 141, kind: ct, name: photos, host: host1, state: stopped, disks: [{ storage: tank }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
  guests:
    - { match: { vmid: [140] }, serves: tank, run: [{ from: "20:00", for: 2h }] }
    - { match: { vmid: [141] }, run: [{ from: "08:00", for: 2h }] }
begins: Mon 07:50
events:
  - { at: "Mon 07:55", answers: { path: /141/config, times: 4, how: empty } }
ends: Mon 08:40
expect:
  - { from: "Mon 08:25", running: [140, 141] }
