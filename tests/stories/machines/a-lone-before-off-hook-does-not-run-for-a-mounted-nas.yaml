# No `after_on` would undo this hook, so the mount stays a reason and the hook does not run.
home: reference
hosts: [{ name: host2, state: off }]
machines: [{ name: filer, mac: "a8:a1:59:00:00:0c", boot_seconds: 100, starts_with_power: false }]
storages: [{ name: films, kind: nfs, shared: true, served_by: filer }]
settings: { hooks: { say-bye: { takes: 10s } } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
    filer: { tier: high, mac: "a8:a1:59:00:00:0c", wake: { proven: true }, serves: [{ storage: films, busy_when: guests }], before_off: say-bye }
  policies: [{ name: evenings, hosts: [filer], run: [{ from: "18:00", for: 4h }] }]
begins: Mon 21:00
ends: Mon 23:00
expect:
  - { from: "Mon 21:05", on: [filer], hooks: [] }
