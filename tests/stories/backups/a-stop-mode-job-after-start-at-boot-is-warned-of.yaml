# PVE resumes the VM when its host boots for the job, which then shuts it down. The owner is warned in the evening.
home: reference
guests: [{ vmid: 130, kind: vm, name: desk, onboot: true, host: host2, disks: [{ storage: nas }] }]
backups: [{ id: nightly, schedule: "02:00", storage: nas, vmid: "130", mode: stop, lasts: 20m }]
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
ends: Tue 07:00
expect:
  - { at: "Mon 19:00", saved: [130] }
  - { from: "Mon 18:00", until: "Mon 18:30", warned: [backup_stops_guest], of: [130] }
  - { from: "Mon 18:30", at_most: { notices: 0 } }
