# host3 is on for a lease that brings no guests. The backup server starts shortly before its job, as after a wake.
home: reference
hosts: [{ name: host2, state: off }, { name: host3, state: on }]
guests: [{ vmid: 121, kind: vm, name: pbs, host: host3 }, { vmid: 122, kind: ct, name: games, host: host3 }]
storages: [{ name: pbs, kind: pbs, shared: true, content: backup, served_by_guest: 121 }]
backups: [{ id: nightly, schedule: "03:00", storage: pbs, vmid: "100", lasts: 10m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [121] }, otherwise: shutdown, serves: pbs }
    - { match: { vmid: [122] }, otherwise: shutdown }
  policies: [{ name: backups, hosts: [host3], for_backups: { storage: pbs, before: 5m } }]
begins: Mon 00:00
events:
  - { at: "Mon 00:15", down: host3, yes: true, for: 1h }
  - { at: "Mon 02:00", up: 122, for: 2h }
ends: Mon 03:30
expect:
  - { from: "Mon 02:10", until: "Mon 02:38", on: [host3], stopped: [121] }
  - { at: "Mon 02:50", running: { 121: host3 } }
  - { backed_up: [100] }
