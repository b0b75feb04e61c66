# The storage of a backup job is disabled so that its NAS can sleep. The job's hook script enables it.
home: reference
hosts: [{ name: host2, state: off }]
storages: [{ name: archive, kind: nfs, content: backup, shared: true, disabled: true }]
backups: [{ id: nightly, schedule: "02:00", storage: archive, vmid: "100", script: /usr/local/bin/hook }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
begins: Mon 22:00
events:
  - { at: "Tue 02:00", disable_storage: { storage: archive, disabled: false } }
  - { at: "Tue 02:30", disable_storage: { storage: archive, disabled: true } }
ends: Tue 04:00
expect:
  - { backed_up: [100], at_most: { notices: 0 } }
