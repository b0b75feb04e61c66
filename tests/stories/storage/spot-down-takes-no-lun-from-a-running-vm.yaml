# A VM runs on a pool that lies on a LUN of the NAS. `spot down` for the NAS waits until that VM has stopped.
home: pair
hosts: [{ name: host1, iscsi_sessions: [filer] }, { name: host2, state: off }]
machines: [{ name: filer, state: off, mac: "a8:a1:59:00:00:08" }]
storages:
  - { name: isos, kind: nfs, shared: true, content: iso, hosts: [host2], served_by: filer }
  - { name: bigpool, kind: lvm, hosts: [host1], served_by: filer }
guests: [{ vmid: 120, kind: vm, name: wiki, host: host1, state: stopped, disks: [{ storage: bigpool }] }]
policy:
  timezone: Europe/Berlin
  quorum: { qnetd: outside }
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    filer: { tier: medium, mac: "a8:a1:59:00:00:08" }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [host2, filer], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 21:00
events:
  - { at: "Mon 21:30", start_guest: 120 }
  - { at: "Mon 22:00", down: filer, yes: true }
ends: Mon 22:40
expect: [{ from: "Mon 21:35", on: [filer], running: [120] }]
