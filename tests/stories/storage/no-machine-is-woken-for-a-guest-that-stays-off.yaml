# A door wakes host2 for the music alone. The studio VM stays off, and so does the NAS with its disk.
home: reference
storages:
  - { name: local-lvm, kind: lvmthin }
  - { name: san, kind: iscsi, shared: true, served_by: filer }
machines: [{ name: filer, kind: pbs, mac: "a8:a1:59:00:00:08" }]
guests:
  - { vmid: 112, kind: ct, name: music, host: host2, disks: [{ storage: local-lvm }] }
  - { vmid: 170, kind: vm, name: studio, host: host2, disks: [{ storage: san }] }
settings: { doors: { music: { guest: 112, idle: 20m } } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
    filer: { tier: medium, mac: "a8:a1:59:00:00:08", wake: { proven: true } }
  guests:
    - { match: { vmid: [112, 170] }, otherwise: shutdown }
  policies:
    - { name: day, hosts: [host2], run: [{ from: "08:00", to: "17:00" }] }
begins: Mon 08:30
events:
  - { at: "Mon 21:00", door: music }
ends: Mon 22:00
expect:
  - { at: "Mon 21:10", running: { 112: host2 } }
  - { from: "Mon 18:00", until: "Mon 22:00", stopped: [170] }
  - { from: "Mon 18:00", until: "Mon 22:00", off: [filer] }
