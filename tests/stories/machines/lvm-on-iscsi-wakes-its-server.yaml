# The VM has its disk on an LVM storage whose `base` is the iSCSI storage of the NAS. A request for the VM wakes the NAS first.
home: reference
machines: [{ name: filer, state: off, mac: "a8:a1:59:00:00:08" }]
storages: [{ name: lun, kind: iscsi, shared: true, served_by: filer }, { name: san, kind: lvm, shared: true, base: lun }]
guests: [{ vmid: 110, kind: vm, name: photos, host: host1, state: stopped, disks: [{ storage: san }] }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
    filer: { tier: medium, mac: "a8:a1:59:00:00:08", wake: { proven: true }, serves: [{ storage: lun, busy_when: guests }] }
begins: Mon 09:00
events: [{ at: "Mon 10:00", up: 110, for: 2h }]
ends: Mon 11:00
expect:
  - { until: "Mon 09:55", off: [filer] }
  - { from: "Mon 10:10", on: [filer], running: [110] }
