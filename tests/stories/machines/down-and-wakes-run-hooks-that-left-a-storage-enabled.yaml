# One try has shown that the hooks leave the storage enabled. A wake after a power cut still runs `after_on`.
# `spot down` still runs `before_off`, and succeeds when the owner disables the storage.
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
  - { at: "Tue 06:00", cut: filer }
  - { at: "Tue 06:01", mains_back: filer }
  - { at: "Tue 09:00", down: filer, yes: true }
  - { at: "Tue 09:05", disable_storage: { storage: films, disabled: true } }
ends: Tue 10:00
expect:
  - { from: "Mon 21:00", until: "Mon 23:00", hooks: [films-off, films-on] }
  - { from: "Mon 23:00", until: "Tue 08:55", hooks: [films-on] }
  - { from: "Tue 08:55", hooks: [films-off] }
  - { from: "Tue 09:30", off: [filer] }
