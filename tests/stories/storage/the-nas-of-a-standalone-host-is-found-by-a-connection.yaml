# spot runs on another machine, which does not use the NAS. One connection shows the MAC address of the NAS, which then
# stops after its user, against the startup order.
home: single
storages: [{ name: shelf, kind: nfs, shared: true, served_by_guest: 130, mac_on_contact: true }]
guests:
  - { vmid: 130, kind: vm, name: disks, host: host1, startup: { order: 2 }, disks: [{ storage: local-lvm }] }
  - { vmid: 140, kind: vm, name: notes, host: host1, startup: { order: 1 }, shutdown_seconds: 90, disks: [{ storage: shelf }] }
policy:
  timezone: Europe/Berlin
  hosts: { host1: { tier: medium, mac: "a8:a1:59:00:00:01" } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: days, hosts: [host1], run: [{ from: "08:00", to: "19:00" }] }]
begins: Thu 15:00
ends: Fri 09:00
expect:
  - { until: "Thu 19:01:20", running: [130] }
  - { at: "Thu 19:30", off: [host1] }
  - { at: "Fri 08:15", running: [130, 140] }
