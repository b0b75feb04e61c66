# The VM is usually off, and was hibernated when a request for it ended. Its backup does not make it return with the window.
home: reference
guests:
  - { vmid: 130, kind: vm, name: office, host: host2, state: stopped, disks: [{ storage: nas }] }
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
events:
  - { at: "Mon 20:00", up: 130, for: 1h }
ends: Tue 09:00
expect:
  - { from: "Tue 02:00", until: "Tue 03:00", backed_up: [130] }
  - { from: "Tue 03:00", saved: [130] }
