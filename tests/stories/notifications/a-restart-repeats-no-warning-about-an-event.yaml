# Anna ends Ben's lease and keeps host3 off over its backup. Both are told once, although the service restarts twice.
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
events:
  - { at: "Mon 18:05", up: host3, by: ben }
  - { at: "Mon 19:00", down: host3, for: 12h, by: anna, yes: true }
  - { at: "Mon 19:07", service_down: 1m }
  - { at: "Mon 20:00", service_down: 20m }
ends: Mon 21:00
expect:
  - { from: "Mon 19:00", until: "Mon 19:07", warned: [lease_ended, backup_held_off], of: [host3] }
  - { from: "Mon 19:07", at_most: { notices: 0 } }
