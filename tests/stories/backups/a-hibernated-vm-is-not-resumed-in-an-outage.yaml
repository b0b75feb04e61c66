# The outage stops the VM, and its backup does not bring it back.
home: reference
settings: { signals: { ups: online } }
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
    - { match: { vmid: [130] }, prefer: [host2], otherwise: { hibernate: { else: shutdown } } }
  policies:
    - { name: backups, hosts: [host2], for_backups: { storage: nas, before: 5m } }
    - { name: office, hosts: [host2], run: [{ from: "Mon-Fri 08:00", for: 10h }] }
    - { name: outage, rest_when: { is: "ups = battery", guests: { vmid: [130] } } }
begins: Mon 12:00
events:
  - { at: "Tue 01:00", signal: { ups: battery } }
ends: Tue 03:00
expect:
  - { from: "Mon 19:00", saved: [130] }
  - { from: "Tue 01:30", until: "Tue 02:00", warned: [backup_hibernated], of: [130] }
