# The owner shuts host2 down, perhaps to work inside it. spot warns that it will wake the host for its backup, and does.
home: reference
guests:
  - { vmid: 130, kind: vm, name: office, host: host2, disks: [{ storage: nas }] }
backups:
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
begins: Mon 16:00
events:
  - { at: "Mon 17:00", press: host2 }
ends: Tue 04:00
expect:
  - { from: "Mon 17:10", until: "Mon 17:30", warned: [backup_wake], of: [host2] }
  - { from: "Mon 17:30", at_most: { notices: 0 } }
  - { from: "Tue 02:00", until: "Tue 03:00", backed_up: [130] }
