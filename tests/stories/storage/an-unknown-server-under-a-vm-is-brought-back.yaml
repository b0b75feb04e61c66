# After `spot down`, a running VM loses its disk with a NAS that spot could not know. That command is not undone, and the
# warning begins with the command that helps.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host3, state: off }]
storages: [{ name: tank, kind: nfs, shared: true, served_by_guest: 210, mac_unseen: true }]
guests:
  - { vmid: 210, kind: vm, name: truenas, host: host2, onboot: true, disks: [{ storage: local-lvm }] }
  - { vmid: 211, kind: ct, name: notes, host: host2, disks: [{ storage: local-lvm }] }
  - { vmid: 110, kind: vm, name: photos, host: host1, disks: [{ storage: tank }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 18:00
events: [{ at: "Mon 22:00", down: host2, yes: true }, { at: "Mon 23:20", up: host2 }]
ends: Mon 23:40
expect:
  - { from: "Mon 22:02", until: "Mon 22:15", warned: [storage_lost] }
  - { from: "Mon 22:15", until: "Mon 23:20", off: [host2] }
  - { at: "Mon 23:35", running: [110, 210] }
