# The request ends shortly before a backup, for which host2 waits. So the reply names only the earliest power-off.
home: reference
guests:
  - { vmid: 140, kind: ct, name: films, host: host2, disks: [{ storage: nas }] }
backups: [{ id: noon, schedule: "12:00", storage: nas, vmid: "140", lasts: 30m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [140] }, pinned: true, otherwise: shutdown }
  policies:
    - { name: mornings, hosts: [host2], run: [{ from: "06:00", to: "10:30" }] }
begins: Mon 05:00
events:
  - { at: "Mon 10:00", up: host2, for: 110m }
ends: Mon 13:15
expect:
  - { from: "Mon 11:50", until: "Mon 12:25", on: [host2] }
  - { at: "Mon 13:10", off: [host2] }
