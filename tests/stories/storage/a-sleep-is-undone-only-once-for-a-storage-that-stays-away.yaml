# A NAS outside the cluster fails just after host2 has gone off. Waking host2 does not help, so it sleeps again, and
# is not woken on the next night.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: on }, { name: host3, state: off }]
storages: [{ name: tank, kind: nfs, shared: true, server: 192.168.1.99 }]
guests:
  - { vmid: 210, kind: vm, name: debian, host: host2, onboot: true, disks: [{ storage: local-lvm }] }
  - { vmid: 110, kind: vm, name: photos, host: host1, disks: [{ storage: tank }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [host2], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 18:00
events:
  - { at: "Mon 23:02", storage: { storage: tank, active: false } }
  - { at: "Tue 09:00", storage: { storage: tank, active: true } }
  - { at: "Tue 23:02", storage: { storage: tank, active: false } }
ends: Wed 00:30
expect:
  - { until: "Mon 23:15", warned: [storage_lost] }
  - { at: "Mon 23:20", running: [210] }
  - { from: "Tue 00:30", until: "Tue 16:00", off: [host2] }
  - { from: "Tue 23:05", off: [host2] }
