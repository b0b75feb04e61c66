# host3 is frozen while it is off. The owner is warned before the first backup, and again when the freeze is a week old.
home: reference
hosts: [{ name: host2, state: off }]
guests: [{ vmid: 130, kind: ct, host: host3, state: stopped, disks: [{ storage: nas }] }]
backups: [{ id: nightly, schedule: "03:00", storage: nas, vmid: "130", lasts: 5m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  policies: [{ name: backups, hosts: [host3], for_backups: { storage: nas, before: 5m } }]
begins: Mon 18:00
events: [{ at: "Mon 18:05", freeze: host3 }]
ends: Mon 18:30 +1w
expect:
  - { until: "Mon 18:30", warned: [backup_held_off], of: [host3] }
  - { from: "Mon 18:30", until: "Mon 18:00 +1w", at_most: { notices: 0 } }
  - { from: "Mon 18:00 +1w", warned: [backup_failed], of: [host3] }
