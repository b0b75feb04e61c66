# The owner has hibernated the VM, so spot leaves it alone. Two backups fail, and one warning says why.
home: reference
guests:
  - { vmid: 130, kind: vm, name: office, host: host2, state: hibernated, disks: [{ storage: nas }] }
backups:
  - { id: nightly, schedule: "02:00", storage: nas, vmid: "130", lasts: 20m }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true } }
    host3: { tier: high, mac: "a8:a1:59:00:00:03", wake: { proven: true } }
  guests:
    - { match: { vmid: [130] }, prefer: [host2], otherwise: { hibernate: { else: shutdown } } }
  policies:
    - { name: backups, hosts: [host2], for_backups: { storage: nas, before: 5m } }
    - { name: office, hosts: [host2], run: [{ from: "Mon-Fri 08:00", for: 10h }] }
begins: Mon 12:00
ends: Wed 04:00
expect:
  - { from: "Mon 12:00", saved: [130] }
  - { from: "Mon 12:00", until: "Mon 12:30", warned: [backup_hibernated], of: [130] }
  - { from: "Mon 12:30", at_most: { notices: 0 } }
