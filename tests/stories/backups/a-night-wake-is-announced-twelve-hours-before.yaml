# host2 is shut down in the morning. The warning waits until the wake is twelve hours away.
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
begins: Mon 09:00
events:
  - { at: "Mon 10:00", press: host2 }
ends: Mon 15:00
expect:
  - { from: "Mon 09:55", until: "Mon 13:30", at_most: { notices: 0 } }
  - { from: "Mon 13:30", until: "Mon 14:15", warned: [backup_wake], of: [host2] }
