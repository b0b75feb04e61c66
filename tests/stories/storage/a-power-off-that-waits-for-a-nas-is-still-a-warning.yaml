# Somebody has switched host2 on by its button, and may be working in a VM there. The user of its NAS stops ten minutes
# after that time is over, so the power-off is announced as a warning although it has to wait.
home: reference
hosts: [{ name: host2, state: off }, { name: host3, state: off }]
storages:
  - { name: tank, kind: nfs, shared: true, served_by_guest: 210 }
  - { name: local-lvm, kind: lvmthin }
guests:
  - { vmid: 210, kind: vm, name: truenas, host: host2, state: stopped, onboot: true, disks: [{ storage: local-lvm }] }
  - { vmid: 220, kind: vm, name: work, host: host2, state: stopped, onboot: true, disks: [{ storage: local-lvm }] }
  - { vmid: 110, kind: vm, name: photos, host: host3, state: stopped, onboot: true, disks: [{ storage: tank }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests:
    - { match: { name: photos }, pinned: true, otherwise: shutdown }
    - { match: { any: true }, otherwise: shutdown }
begins: Mon 15:30
events:
  - { at: "Mon 16:00", press: host2 }
  - { at: "Mon 16:05", up: host3, until: "Mon 20:10", by: anna }
ends: Mon 20:40
expect:
  - { warned: [goes_off], of: [host2] }
  - { at: "Mon 20:05", running: [110, 210, 220] }
  - { at: "Mon 20:30", off: [host2, host3] }
