# A NAS cannot sleep while a host has it mounted. Its hook disables the storage in PVE, so that is judged
# after the hook; another one enables it when the NAS is back.
home: equals
machines:
  - { name: filer, mac: "a8:a1:59:00:00:08" }
storages:
  - { name: films, kind: nfs, shared: true, served_by: filer }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    filer:
      tier: medium
      mac: "a8:a1:59:00:00:08"
      wake: { proven: true }
      serves: [{ storage: films, busy_when: guests }]
      before_off: disable-films
      after_on: enable-films
settings:
  hooks:
    disable-films: { does: { disable_storage: { storage: films, disabled: true } } }
    enable-films: { does: { disable_storage: { storage: films, disabled: false } } }
begins: Mon 17:30
events:
  - { at: "Mon 18:00", down: filer, yes: true }
  - { at: "Mon 19:00", up: filer, for: 2h }
ends: Mon 19:20
expect:
  - { from: "Mon 18:15", until: "Mon 18:59", off: [filer] }
  - { from: "Mon 18:00", hooks: [disable-films, enable-films] }
  - { at: "Mon 19:10", on: [filer] }
