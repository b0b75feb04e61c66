# The hooks of the NAS do not disable its storage. One try shows that, and `after_on` undoes it.
# Neither the next evening nor a restart brings another try; a new policy does.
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
events:
  - { at: "Tue 12:00", service_down: 5m }
  - { at: "Wed 09:00", policy: { policies: [{ name: evenings, hosts: [filer], run: [{ from: "19:00", for: 3h }] }] } }
ends: Wed 12:00
expect:
  - { from: "Mon 18:10", on: [filer] }
  - { from: "Mon 21:00", until: "Mon 23:00", hooks: [films-off, films-on] }
  - { from: "Mon 23:00", until: "Wed 08:55", hooks: [] }
  - { from: "Wed 08:55", hooks: [films-off, films-on] }
