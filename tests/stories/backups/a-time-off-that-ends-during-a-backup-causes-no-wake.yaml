# host2 is kept off until ten minutes after the job has begun on host1. PVE would not run it on host2 any more, so
# host2 sleeps on, and is woken for the next run.
home: reference
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests: [{ match: { vmid: [201] }, otherwise: shutdown }]
guests: [{ vmid: 201, kind: vm, host: host2, state: stopped, disks: [{ storage: nas }] }]
backups: [{ id: nightly, schedule: "03:00", storage: nas, vmid: "100,201", lasts: 20m }]
begins: Mon 18:00
events:
  - { at: "Mon 19:10", down: host2, for: 8h, yes: true }
ends: Wed 04:00
expect:
  - { from: "Mon 19:20", until: "Wed 02:30", off: [host2] }
  - { warned: [backup_held_off], of: [host2] }
  - { from: "Wed 03:00", until: "Wed 03:30", backed_up: [201] }
