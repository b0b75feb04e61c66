# A cluster, an NFS storage for backups and ISO images, and hooks that enable it only while the NAS is on. Its policy
# lacks `serves`, and the backup works.
home: reference
machines: [{ name: vault, state: off, mac: "a8:a1:59:00:00:0b", boot_seconds: 120 }]
storages: [{ name: archive, kind: nfs, content: "backup,iso", shared: true, served_by: vault, disabled: true }]
backups: [{ id: noon, schedule: "12:30", storage: archive, vmid: "101", lasts: 45m }]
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
    vault: { tier: medium, mac: "a8:a1:59:00:00:0b", wake: { proven: true }, before_off: detach, after_on: attach }
  policies: [{ name: noon, hosts: [vault], for_backups: { storage: archive, before: 5m } }]
begins: Mon 09:00
ends: Wed 18:00
expect:
  - { from: "Tue 12:00", until: "Tue 14:00", backed_up: [101] }
