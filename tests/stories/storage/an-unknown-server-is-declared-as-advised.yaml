# The owner follows the warning about an inactive storage, and it is over.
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
events:
  - at: "Mon 23:30"
    policy: { guests: [{ match: { vmid: [210] }, serves: tank, otherwise: keep-awake }, { match: { any: true }, otherwise: shutdown }] }
ends: Mon 23:50
expect:
  - { until: "Mon 23:15", warned: [storage_lost] }
  - { from: "Mon 23:30", at_most: { notices: 0 } }
