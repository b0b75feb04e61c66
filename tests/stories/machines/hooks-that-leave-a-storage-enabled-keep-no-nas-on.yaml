# The hooks of the NAS do not disable its storage. Nobody uses it, so the NAS sleeps anyway.
home: reference
hosts: [{ name: host2, state: off }]
machines: [{ name: filer, state: off, mac: "a8:a1:59:00:00:0c", boot_seconds: 100 }]
storages: [{ name: films, kind: nfs, shared: true, served_by: filer, disabled: false }]
settings:
  hooks:
    films-off: { takes: 10s }
    films-on: { takes: 10s }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
    filer: { tier: high, mac: "a8:a1:59:00:00:0c", wake: { proven: true }, serves: [{ storage: films, busy_when: guests }], before_off: films-off, after_on: films-on }
  policies: [{ name: evenings, hosts: [filer], run: [{ from: "18:00", for: 4h }] }]
begins: Mon 18:00
ends: Tue 19:00
expect:
  - { from: "Mon 22:10", until: "Tue 17:45", off: [filer] }
  - { from: "Mon 21:00", hooks: [films-off, films-on] }
