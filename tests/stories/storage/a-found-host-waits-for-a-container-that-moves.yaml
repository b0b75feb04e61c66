# host2 serves the disk of a container on host3, which moves to host1 by a restart when both windows close. PVE shows
# it as stopped meanwhile, but host2 stays on.
home: reference
hosts: [{ name: host3, state: on }]
storages: [{ name: tank, kind: nfs, shared: true, served_by: host2 }, { name: local-lvm, kind: lvmthin }]
guests: [{ vmid: 310, kind: ct, name: wiki, host: host3, disks: [{ storage: local-lvm, gib: 32 }, { storage: tank }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { name: wiki }, prefer: [host3, host1], restart: true, local_disks: move }]
  policies: [{ name: evenings, hosts: [host2, host3], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 18:00
ends: Mon 23:30
expect:
  - { on: [host2] }
  - { at: "Mon 23:20", running: { 310: host1 }, off: [host3] }
