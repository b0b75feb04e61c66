# Nothing points to the NAS, until its storage becomes inactive when it is stopped. That is one warning, also after a
# restart of spot and on the next night.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host3, state: off }]
storages: [{ name: tank, kind: nfs, shared: true, served_by_guest: 210, mac_unseen: true }]
guests:
  - { vmid: 210, kind: vm, name: truenas, host: host2, onboot: true, disks: [{ storage: local-lvm }] }
  - { vmid: 110, kind: vm, name: photos, host: host1, disks: [{ storage: local-lvm }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 18:00
events: [{ at: "Tue 19:00", service_down: 20m }]
ends: Wed 01:00
expect:
  - { from: "Mon 18:01", until: "Mon 23:01", at_most: { notices: 0 } }
  - { from: "Mon 23:02", until: "Mon 23:15", warned: [storage_lost] }
  - { from: "Mon 18:01", at_most: { notices: 1 } }
  - { at: "Tue 23:30", off: [host2] }
