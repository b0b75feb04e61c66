# A VM of host3 starts at boot, and has its disk on the NAS. Both sleep at night.
# In the morning host3 is woken only after the NAS, and after the hook that enables the storage.
home: reference
hosts: [{ name: host2, state: off }]
machines: [{ name: filer, state: off, mac: "a8:a1:59:00:00:0c", boot_seconds: 100 }]
storages: [{ name: films, kind: nfs, shared: true, served_by: filer, disabled: true }]
guests: [{ vmid: 110, kind: vm, name: photos, host: host3, state: stopped, onboot: true, disks: [{ storage: films }] }]
settings:
  hooks:
    films-off: { takes: 10s, does: { disable_storage: { storage: films, disabled: true } } }
    films-on: { takes: 4m, within: 5m, does: { disable_storage: { storage: films, disabled: false } } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
    filer: { tier: high, mac: "a8:a1:59:00:00:0c", wake: { proven: true }, serves: [{ storage: films, busy_when: guests }], before_off: films-off, after_on: films-on }
  guests: [{ match: { vmid: [110] }, prefer: [host3], otherwise: shutdown }]
  policies: [{ name: evenings, hosts: [filer], run: [{ from: "18:00", for: 4h }] }]
begins: Mon 17:00
events:
  - { at: "Mon 19:00", up: host3, for: 1h }
  - { at: "Tue 09:00", up: host3, for: 2h }
ends: Tue 10:00
expect:
  - { at: "Mon 19:30", running: [110] }
  - { from: "Mon 23:00", until: "Tue 08:55", off: [filer, host3] }
  - { at: "Tue 09:05", on: [filer], off: [host3] }
  - { from: "Tue 09:15", on: [filer, host3], running: [110] }
