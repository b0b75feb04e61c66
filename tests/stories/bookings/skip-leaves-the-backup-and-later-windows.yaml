# spot skip passes over the wake for a backup, and a repetition skips no further window.
home: reference
hosts: [{ name: host2, state: off }]
guests: [{ vmid: 130, kind: vm, host: host2, state: stopped, disks: [{ storage: nas }] }]
backups: [{ id: nightly, schedule: "03:00", storage: nas, vmid: "130", lasts: 10m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { any: true }, otherwise: shutdown }]
  policies:
    - { name: meals, hosts: [host2], run: [{ from: "07:00", for: 1h }, { from: "12:00", for: 1h }] }
    - { name: backups, hosts: [host2], for_backups: { storage: nas, before: 5m } }
begins: Mon 01:00
events:
  - { at: "Mon 01:10", skip: host2 }
  - { at: "Mon 01:15", skip: host2 }
  - { at: "Mon 12:10", skip: host2, from: "Tue 00:00" }
ends: Tue 14:00
expect:
  - { at: "Mon 03:05", on: [host2] }
  - { from: "Mon 04:00", until: "Mon 11:45", off: [host2] }
  - { from: "Mon 12:00", until: "Mon 12:55", on: [host2] }
  - { from: "Tue 02:00", until: "Tue 04:00", backed_up: [130] }
  - { from: "Tue 04:00", off: [host2] }
