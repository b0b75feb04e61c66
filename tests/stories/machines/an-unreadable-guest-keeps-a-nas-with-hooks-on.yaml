# The configuration of a running VM cannot be read, so it may have a disk on the NAS. That wakes the NAS and keeps it on.
home: reference
hosts: [{ name: host2, state: off }]
machines: [{ name: filer, state: off, mac: "a8:a1:59:00:00:0c", boot_seconds: 100 }]
storages: [{ name: films, kind: nfs, shared: true, served_by: filer, disabled: true }]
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
begins: Mon 09:00
events:
  - { at: "Mon 10:00", answers: { host: host1, path: /nodes/host1/qemu/101/config, method: GET, times: 1000, how: { status: 500 } } }
ends: Mon 23:30
expect:
  - { until: "Mon 09:55", off: [filer] }
  - { from: "Mon 11:00", on: [filer], hooks: [] }
