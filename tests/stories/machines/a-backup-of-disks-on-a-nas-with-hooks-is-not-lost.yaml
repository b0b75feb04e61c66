# The nightly job writes to another storage, but reads the disk of a stopped VM on the NAS. So the NAS is on for it.
home: reference
hosts: [{ name: host2, state: off }]
machines: [{ name: filer, state: off, mac: "a8:a1:59:00:00:0c", boot_seconds: 100 }]
storages: [{ name: films, kind: nfs, shared: true, served_by: filer, disabled: true }]
guests: [{ vmid: 110, kind: vm, name: photos, host: host1, state: stopped, disks: [{ storage: films }] }]
backups: [{ id: nightly, schedule: "03:00", storage: nas, vmid: "110", lasts: 15m }]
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
ends: Tue 04:00
expect:
  - { from: "Mon 18:05", backed_up: [110] }
