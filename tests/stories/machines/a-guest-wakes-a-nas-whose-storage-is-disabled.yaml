# PVE does not list a disabled storage. A request for a VM with its disk there wakes the NAS anyway.
# The VM is started once, after the hook has enabled the storage.
home: reference
hosts: [{ name: host2, state: off }]
machines: [{ name: filer, state: off, mac: "a8:a1:59:00:00:0c", boot_seconds: 100 }]
storages: [{ name: films, kind: nfs, shared: true, served_by: filer, disabled: true }]
guests: [{ vmid: 110, kind: vm, name: photos, host: host1, state: stopped, disks: [{ storage: films }] }]
settings:
  hooks:
    films-off: { takes: 10s, does: { disable_storage: { storage: films, disabled: true } } }
    films-on: { takes: 2m, does: { disable_storage: { storage: films, disabled: false } } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
    filer: { tier: high, mac: "a8:a1:59:00:00:0c", wake: { proven: true }, serves: [{ storage: films, busy_when: guests }], before_off: films-off, after_on: films-on }
  policies: [{ name: evenings, hosts: [filer], run: [{ from: "18:00", for: 4h }] }]
begins: Mon 09:00
events: [{ at: "Mon 10:00", up: 110, for: 2h }]
ends: Mon 11:00
expect:
  - { until: "Mon 09:55", off: [filer] }
  - { hooks: [films-on], at_most: { starts: 1 }, of: [110] }
  - { from: "Mon 10:08", on: [filer], running: [110] }
