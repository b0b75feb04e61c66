# A film keeps host2 on past its window. When it ends, the NAS there still has the disk of a VM whose hours last longer.
# The owner is told that the power-off may have to wait, and not a time that would pass.
home: reference
storages:
  - { name: tank, kind: nfs, shared: true, served_by_guest: 210 }
  - { name: local-lvm, kind: lvmthin }
guests:
  - { vmid: 210, kind: vm, name: truenas, host: host2, disks: [{ storage: local-lvm }] }
  - { vmid: 211, kind: ct, name: jellyfin, host: host2, disks: [{ storage: local-lvm }] }
  - { vmid: 110, kind: vm, name: photos, host: host1, disks: [{ storage: tank }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { name: photos }, pinned: true, run: [{ from: "18:00", to: "01:00" }] }
    - { match: { name: jellyfin }, otherwise: shutdown, in_use: wait }
    - { match: { any: true }, otherwise: shutdown }
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 18:00
events:
  - { at: "Mon 22:00", load: { guest: 211, cpu: 40%, network: 900 kB/s } }
  - { at: "Mon 23:20", load: { guest: 211, cpu: 1%, network: 0 kB/s } }
ends: Tue 01:30
expect:
  - { at: "Tue 00:50", running: [110, 210], shown: [guest_needed], of: [host2] }
  - { at: "Tue 01:20", off: [host2] }
