# The hooks of the NAS disable its storage while it sleeps, and enable it before the backup.
# No notification may advise enabling the storage while the NAS is off.
home: reference
hosts: [{ name: host2, state: off }]
machines: [{ name: vault, state: off, mac: "a8:a1:59:00:00:0b" }]
storages: [{ name: archive, kind: cifs, shared: true, content: backup, served_by: vault, disabled: true }]
backups: [{ id: weekly, schedule: "sun 12:00", storage: archive, vmid: "101", lasts: 15m }]
settings:
  hooks:
    detach: { does: { disable_storage: { storage: archive, disabled: true } } }
    attach: { does: { disable_storage: { storage: archive, disabled: false } } }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
    vault: { tier: medium, mac: "a8:a1:59:00:00:0b", serves: [{ storage: archive, busy_when: backups }], before_off: detach, after_on: attach }
  policies: [{ name: weekly, hosts: [vault], for_backups: { storage: archive, before: 10m } }]
begins: Sun 11:30
ends: Sun 15:00
expect:
  - { backed_up: [101], hooks: [attach, detach] }
  - { from: "Sun 13:00", off: [vault] }
