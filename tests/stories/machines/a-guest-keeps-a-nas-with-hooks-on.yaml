# A VM with its disk on the NAS runs beyond the schedule. No hook disables the storage under it.
home: reference
hosts: [{ name: host2, state: off }]
machines: [{ name: filer, state: off, mac: "a8:a1:59:00:00:0c", boot_seconds: 100 }]
storages: [{ name: films, kind: nfs, shared: true, served_by: filer, disabled: true }]
guests: [{ vmid: 110, kind: vm, name: photos, host: host1, state: stopped, disks: [{ storage: films }] }]
settings:
  hooks:
    films-off: { takes: 10s, does: { disable_storage: { storage: films, disabled: true } } }
    films-on: { takes: 10s, does: { disable_storage: { storage: films, disabled: false } } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
    filer: { tier: high, mac: "a8:a1:59:00:00:0c", wake: { proven: true }, serves: [{ storage: films, busy_when: guests }], before_off: films-off, after_on: films-on }
  policies: [{ name: evenings, hosts: [filer], run: [{ from: "18:00", for: 4h }] }]
begins: Mon 17:00
events:
  - { at: "Mon 19:00", start_guest: 110 }
  - { at: "Tue 01:00", stop_guest: 110 }
ends: Tue 03:00
expect:
  - { from: "Mon 19:05", until: "Tue 00:55", on: [filer], running: [110], hooks: [] }
  - { from: "Tue 02:00", off: [filer] }
