# The job `leftovers` lists two deleted guests, so it starts a failing task on host2 beside that of `nightly`.
home: reference
guests:
  - { vmid: 130, kind: vm, name: office, host: host2, disks: [{ storage: nas }] }
backups:
  - { id: leftovers, schedule: "02:00", storage: nas, vmid: "100,998,999", lasts: 3m }
  - { id: nightly, schedule: "02:00", storage: nas, vmid: "130", lasts: 20m }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [130] }, otherwise: shutdown }
  policies:
    - { name: backups, hosts: [host2], for_backups: { storage: nas, before: 5m } }
    - { name: office, hosts: [host2], run: [{ from: "Mon-Fri 08:00", for: 10h }] }
begins: Mon 12:00
ends: Tue 03:00
expect:
  - { from: "Tue 02:00", until: "Tue 03:00", backed_up: [130] }
  - { from: "Tue 01:00", at_most: { notices: 0 } }
