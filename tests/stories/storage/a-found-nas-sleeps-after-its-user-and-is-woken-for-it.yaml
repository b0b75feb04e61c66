# The NAS waits for the VM with its disk there, and the status says so. Once that VM has stopped, the host sleeps. It is
# woken when the owner asks for the VM again, although spot has restarted meanwhile.
home: reference
storages:
  - { name: tank, kind: nfs, shared: true, served_by_guest: 210 }
  - { name: local-lvm, kind: lvmthin }
guests:
  - { vmid: 210, kind: vm, name: truenas, host: host2, disks: [{ storage: local-lvm }] }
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
events:
  - { at: "Mon 23:15", stop_guest: 110 }
  - { at: "Mon 23:40", service_down: 1m }
  - { at: "Mon 23:50", up: 110, for: 2h }
ends: Tue 00:20
expect:
  - { at: "Mon 23:10", running: [110, 210], shown: [guest_needed], of: [host2] }
  - { from: "Mon 23:35", until: "Mon 23:50", off: [host2] }
  - { from: "Tue 00:05", running: [110, 210] }
