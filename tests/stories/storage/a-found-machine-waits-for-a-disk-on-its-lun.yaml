# The VM has its disk on LVM, which lies on a LUN of a NAS. The window of the NAS closes, and it waits for the VM.
home: reference
machines: [{ name: filer, state: off, mac: "a8:a1:59:00:00:08" }]
storages:
  - { name: lun, kind: iscsi, shared: true, served_by: filer }
  - { name: san, kind: lvm, shared: true, base: lun }
guests:
  - { vmid: 110, kind: vm, name: photos, host: host1, state: stopped, disks: [{ storage: san }] }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
    filer: { tier: medium, mac: "a8:a1:59:00:00:08", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [host2, filer], run: [{ from: "17:00", to: "23:00" }] }]
begins: Mon 22:00
events:
  - { at: "Mon 22:30", start_guest: 110 }
  - { at: "Mon 23:15", stop_guest: 110 }
ends: Mon 23:30
expect:
  - { from: "Mon 22:40", until: "Mon 23:15", on: [filer] }
  - { at: "Mon 23:30", off: [filer] }
