# The backup defaults can never be read. The VM is backed up, and its host sleeps.
home: reference
guests: [{ vmid: 130, kind: vm, name: desk, host: host2, disks: [{ storage: nas }] }]
backups: [{ id: nightly, schedule: "02:00", storage: nas, vmid: "130", lasts: 20m }]
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests: [{ match: { vmid: [130] }, prefer: [host2], otherwise: { hibernate: { else: keep-awake } } }]
  policies:
    - { name: backups, hosts: [host2], for_backups: { storage: nas, before: 5m } }
    - { name: office, hosts: [host2], run: [{ from: "Mon-Fri 08:00", for: 10h }] }
begins: Mon 12:00
events: [{ at: "Mon 12:00", answers: { path: /vzdump/defaults, times: 1000, how: { status: 500 } } }]
ends: Tue 07:00
expect:
  - { from: "Tue 01:00", until: "Tue 03:00", backed_up: [130] }
  - { at: "Tue 04:00", saved: [130], off: [host2] }
  - { from: "Mon 14:00", at_most: { notices: 0 } }
