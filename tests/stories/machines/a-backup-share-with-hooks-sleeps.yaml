# A NAS has an NFS share for backups. The owner adds `busy_when: backups`, a policy with `for_backups`, and hooks. From
# then on the NAS is on only for the job.
home: reference
machines: [{ name: vault, state: off, mac: "a8:a1:59:00:00:0b", boot_seconds: 120 }]
storages: [{ name: archive, kind: nfs, content: "backup,iso", shared: true, served_by: vault }]
backups: [{ id: noon, schedule: "12:30", storage: archive, vmid: "101", lasts: 15m }]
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
    vault: { tier: medium, mac: "a8:a1:59:00:00:0b", wake: { proven: true } }
begins: Mon 09:00
events:
  - at: "Mon 10:00"
    policy:
      hosts:
        host1: { tier: low }
        host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
        host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
        vault: { tier: medium, mac: "a8:a1:59:00:00:0b", wake: { proven: true }, serves: [{ storage: archive, busy_when: backups }], before_off: detach, after_on: attach }
      policies: [{ name: backups-archive, hosts: [vault], for_backups: { storage: archive } }]
ends: Tue 14:00
expect:
  - { from: "Mon 13:30", until: "Tue 12:00", off: [vault] }
  - { from: "Tue 12:00", backed_up: [101] }
