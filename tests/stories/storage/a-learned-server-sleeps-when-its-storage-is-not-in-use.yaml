# host2 has turned out to serve the storage. It sleeps once the VM with its disk there has stopped, and is woken with its
# guests for that VM.
home: stock
hosts: [{ name: host1, votes: 3 }, { name: host2, state: on }, { name: host3, state: off }]
storages: [{ name: tank, kind: nfs, shared: true, served_by_guest: 210, mac_unseen: true }]
guests:
  - { vmid: 210, kind: vm, name: debian, host: host2, disks: [{ storage: local-lvm }] }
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
events: [{ at: "Tue 02:00", stop_guest: 110 }, { at: "Tue 09:00", up: 110, for: 2h }]
ends: Tue 10:00
expect:
  - { until: "Mon 23:15", warned: [storage_lost] }
  - { from: "Mon 23:30", until: "Tue 02:00", running: [210] }
  - { from: "Tue 03:00", until: "Tue 09:00", off: [host2] }
  - { from: "Tue 09:15", running: [110, 210] }
