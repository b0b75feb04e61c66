# host2 hibernates its VM in the evening, and is woken for its backup. PVE cannot back up a hibernated VM, so it must run by 02:00.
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
    - { match: { vmid: [130] }, prefer: [host2], otherwise: { hibernate: { else: shutdown } } }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: backups, hosts: [host2], for_backups: { storage: nas, before: 5m } }
    - { name: office, hosts: [host2], run: [{ from: "Mon-Fri 08:00", for: 10h }] }
begins: Mon 17:00
ends: Tue 09:00
expect:
  - { from: "Tue 02:00", until: "Tue 02:15", running: { 130: host2 } }
  - { at: "Tue 04:00", off: [host2], saved: [130] }
  - { from: "Tue 01:00", until: "Tue 03:00", backed_up: [130] }
  - { from: "Mon 23:00", at_most: { notices: 0 } }
  - { until: "Mon 21:00", warned: [goes_off], of: [host2] }    # spot found host2 on
