# A real PVE shows a storage as available for five minutes after it last worked. By then the host is off, too.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host3, state: off }]
storages: [{ name: tank, kind: nfs, shared: true, server: 192.168.1.99 }]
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
events: [{ at: "Mon 23:06", storage: { storage: tank, active: false } }]
ends: Mon 23:30
expect:
  - { from: "Mon 23:08", warned: [storage_lost] }
