# The VM has its disk on an LVM storage whose `base` is the iSCSI storage of the NAS.
# The NAS stays on until that VM stops.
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
  policies: [{ name: day, hosts: [filer], run: [{ from: "07:00", to: "22:00" }] }]
begins: Mon 06:30
events: [{ at: "Mon 08:00", start_guest: 110 }, { at: "Mon 23:30", stop_guest: 110 }]
ends: Tue 01:00
expect:
  - { from: "Mon 08:05", until: "Mon 23:25", on: [filer], running: [110] }
  - { from: "Tue 00:30", off: [filer] }
